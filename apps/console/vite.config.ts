import { defineConfig } from "vite";

/** `VITE_SERVER` is the admin port to which `vite dev` proxies API requests. */
const server = process.env.VITE_SERVER ?? "http://127.0.0.1:8080";

export default defineConfig({
  /** All addresses are relative to the page, so a proxy may show it below any path. */
  base: "./",
  experimental: {
    renderBuiltUrl: (file, { hostType }) => (hostType === "html" ? `console/${file}` : { relative: true }),
  },
  /**
   * Only types, one constant and `sizeText` come from siblings. They are read from the sources, so this build waits
   * for no other.
   */
  resolve: { conditions: ["@rookery/source"] },
  build: { target: "es2022", modulePreload: { polyfill: false }, assetsInlineLimit: 0, reportCompressedSize: false },
  oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
  server: { proxy: { "/console/api": server } },
});
