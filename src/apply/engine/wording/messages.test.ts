import { expect, it } from "vitest";
import { H1 } from "../../../../test/rollout/scene-parts.js";
import { say } from "../cluster/messages.js";
import { messages } from "./messages.js";

it.each([
  [messages.switchNotReady("tag", ["p1"], []), "the switch is not ready: tag p1, and keep the current VLANs"],
  [
    messages.switchNotReady("tag", ["p1"], ["r"]),
    "the switch is not ready: tag p1, and on the path to `r`, and keep the current VLANs",
  ],
  [messages.refusesConfirm("h1", ""), "`h1` refused the confirmation: no reason given"],
  [messages.notLeftAlone("h1", ""), "`h1` is no longer in the applied state: no reason given"],
  [messages.notUndoneByHand([]), "the manual rollback was not confirmed"],
  [messages.nowAtSwitch(["a", "b"]), "Now, at the switch:\n  a\n  b"],
  [say.noList(H1, null), "etcd's member list cannot be read on `h1`"],
  [say.servesElsewhere(H1, []), "the etcd member on `h1` serves at nothing, which is not its node's address"],
])("A message is whole with and without its optional parts: %j", (text, expected) => {
  expect(text).toBe(expected);
});
