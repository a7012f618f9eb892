# A machine for `make demo` and `make test`, which install all other packages themselves. Go builds Kubernetes once.
ARG BASE=debian:trixie-slim
FROM ${BASE}
RUN apt-get -q update \
 && DEBIAN_FRONTEND=noninteractive apt-get -qy install --no-install-recommends \
      ca-certificates git golang-go less libatomic1 make npm procps xz-utils
