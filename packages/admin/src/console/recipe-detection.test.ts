import { expect, it } from "vitest";
import { recipeOf } from "./recipe-detection.ts";

const ID = "1f2b0c1d-6c1e-4a5e-9b53-0d8a3c0b1000";

it.each([
  ["lock", [`_c_${ID}-lock-0000000004`, `_c_${ID}-lock-0000000003`], 1],
  ["lock", ["93f31c1ad6b94f0c8e2a43ab8a1c2e7d__lock__0000000012"], 1],
  [
    "lock for readers and writers",
    [`_c_${ID}-__READ__0000000001`, `_c_${ID}-__READ__0000000002`, `_c_${ID}-__WRIT__0000000003`],
    2,
  ],
  ["lock for readers and writers", [`_c_${ID}-__WRIT__0000000001`, `_c_${ID}-__READ__0000000002`], 1],
  ["election", [`_c_${ID}-latch-0000000000`, `_c_${ID}-latch-0000000001`], 1],
  ["queue", ["qn-0000000002", "qn-0000000001"], 0],
  ["queue", ["entry-100-0000000002"], 0],
])("recipeOf recognises a %s by the names of its children", (what, names, holders) => {
  const recipe = recipeOf(names);
  expect(recipe).toMatchObject({ what, holders });
  expect(recipe?.line.map((name) => Number(name.slice(-10)))).toEqual(
    names.map((name) => Number(name.slice(-10))).sort((a, b) => a - b),
  );
});

it("recipeOf finds no recipe in ordinary children", () => {
  expect(recipeOf([])).toBeUndefined();
  expect(recipeOf(["config", "lock", "user-lock-1"])).toBeUndefined();
  expect(recipeOf([`_c_${ID}-lock-0000000004`, "a", "b"])).toBeUndefined();
});
