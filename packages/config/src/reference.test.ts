import { expect, it } from "vitest";
import { reference } from "./reference.ts";
import { SETTING_KEYS } from "./settings.ts";
import { classifyZookeeperKey, ZOOKEEPER_KEYS } from "./zookeeper-keys.ts";

it("CONFIGURATION.md lists every setting, with its flag and its environment variable", () => {
  const text = reference();
  for (const key of SETTING_KEYS) expect(text).toContain(`| \`${key}\``);
  expect(text).toContain("`tickTime`<br>`--tick-time`<br>`ROOKERY_TICK_TIME`");
});

it("no setting is also listed as an unsupported key of ZooKeeper's", () => {
  expect(SETTING_KEYS.filter((key) => ZOOKEEPER_KEYS.includes(key))).toEqual([]);
  // A whole family of keys may have no effect while one of them is a setting. Settings are looked up first.
  expect(classifyZookeeperKey("jute.maxbuffer", "1")).toBeUndefined();
});
