import { defineConfig } from "vite";

/** `VITE_SERVER` is the admin port that `vite dev` passes questions on to. */
const server = process.env.VITE_SERVER ?? "http://127.0.0.1:8080";

export default defineConfig({
  /** All addresses are relative to the page, so a proxy may show it below any path. */
  base: "./",
  experimental: {
    renderBuiltUrl: (file, { hostType }) => (hostType === "html" ? `console/${file}` : { relative: true }),
  },
  /** Types and a name are all that comes from a sibling: its sources do, so that this build waits for none. */
  resolve: { conditions: ["@rookery/source"] },
  build: { target: "es2022", modulePreload: { polyfill: false }, assetsInlineLimit: 0, reportCompressedSize: false },
  oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
  server: { proxy: { "/console/api": server } },
});
