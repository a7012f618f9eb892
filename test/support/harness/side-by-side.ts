// The options of a suite whose tests mostly wait. They share one thread: if dozens start at once
// on a busy machine, the product's connections time out before the server gets its turn.
export const SIDE_BY_SIDE = { concurrency: 4 }
