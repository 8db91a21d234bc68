import { defineConfig } from "tsup";

export default defineConfig({
  entry: {
    main: "src/main.ts",
    "large-tree": "src/large-tree/main.ts",
    size: "src/size/main.ts",
    "size-comparison": "src/size/comparison.ts",
    shapes: "src/shapes/main.ts",
    "shapes-bystander": "src/shapes/bystander.ts",
    churn: "src/churn/main.ts",
    age: "src/age/main.ts",
    "age-application": "src/age/application.ts",
  },
  format: "esm",
  target: "es2022",
  sourcemap: true,
  clean: true,
});
