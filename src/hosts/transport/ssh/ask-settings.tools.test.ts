import { expect, it } from "vitest";
import { askPlainSettings } from "./ask-settings.js";

it.each([
  ["ssh://ops@[2001:db8::1]:2222", "2001:db8::1", 2222],
  ["ssh://ops@[fe80::1%lo]/", "fe80::1%lo", 22],
  ["ssh://ops@a.lan:2222", "a.lan", 2222],
])("OpenSSH understands the destination %s", async (destination, hostname, port) => {
  expect(await askPlainSettings(destination, "/dev/null")).toMatchObject({ user: "ops", hostname, port });
});
