import { expect, it } from "vitest";
import { parseIPv4 } from "#model/ip/index.js";
import { parseServerUrl } from "./server-url.js";

it.each([
  ["https://10.0.0.1:6443/", "10.0.0.1", parseIPv4("10.0.0.1"), 6443],
  ["10.0.0.1", "10.0.0.1", parseIPv4("10.0.0.1"), null],
  ["https://10.0.0.1.nip.io:9345", "10.0.0.1.nip.io", null, 9345],
  ["https://[fd00::1]:7443", "[fd00::1]", "fd00::1", 7443],
])("reads the server URL %s", (text, name, ip, port) => {
  expect(parseServerUrl(text)).toEqual({ text, name, ip, port });
});

it.each([null, undefined, ""])("finds no server URL in %j", (text) => {
  expect(parseServerUrl(text)).toBeNull();
});
