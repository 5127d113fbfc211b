import { expect, it } from "vitest";
import { listNames } from "./proxy-command.js";

it.each([
  ["ssh -q -W %h:%p ops@jump.lan", ["jump.lan"]],
  ["ssh -o HostName=10.0.0.9 -J a,ssh://ops@b:2222 -W '[%h]:%p' c", ["HostName", "10.0.0.9", "a", "b", "c"]],
  ["nc -x [fd00::9]:1080 %h %p", ["fd00::9"]],
  ["nc fd00::9 22", ["fd00::9"]],
  ["~/bin/hop %h %p $(id) /etc/hop.conf", []],
])("The proxy command `%s` may name the hosts %j", (command, names) => {
  expect(listNames(command)).toEqual(names);
});
