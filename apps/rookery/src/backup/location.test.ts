import { expect, it } from "vitest";
import { storeAt } from "./location.ts";

it("a secret in place of a path or a target is refused, and never printed", async () => {
  const key = "AGE-SECRET-KEY-1QQQSECRET";
  const refusals = await Promise.all(
    [
      storeAt("backups/", { identity: key }),
      storeAt("s3://login:QQQSECRET@bucket/prefix/"),
      storeAt("s3://login:QQQ/SECRET@bucket/prefix/"),
    ].map((opened) => opened.then(String, (error: Error) => error.message)),
  );
  expect(refusals).toEqual([
    expect.stringContaining("--identity takes the path of the key file"),
    ...Array(2).fill("s3://…@bucket/prefix/ is not a valid bucket URL: use s3://BUCKET or s3://BUCKET/PREFIX."),
  ]);
});
