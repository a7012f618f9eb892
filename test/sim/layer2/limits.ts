import type { Site } from './site.ts'
export class Limits {
  site: Site
  constructor(site: Site) { this.site = site }
  observe(_a: string, _m: number|undefined) {}
  excuse(_a: string, _r: string): string | undefined { const s=this.site; return s.lan.stripsPadding || s.nodes.some(n=>n.version!==s.options.version) ? 'mixed' : undefined }
}
