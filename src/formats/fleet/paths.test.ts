import { expect, it } from "vitest";
import { parseFleet } from "./index.js";

it.each([
  ["./web/netplan", "web/netplan"],
  ["././web//./netplan/", "web/netplan/"],
  ["web/netplan/.", "web/netplan/"],
  ["./", "."],
  [".", "."],
  [".web/a./50.yaml", ".web/a./50.yaml"],
])("takes the path `%s` for `%s`", (written, path) => {
  const text = `version: 1\nname: home\nhosts:\n  web: { configuration: [{ netplan: "${written}" }] }\n`;
  expect(parseFleet(text, "pointsman.yaml")).toMatchObject({
    value: { fleet: { hosts: [{ configuration: [{ path }] }] } },
  });
});
