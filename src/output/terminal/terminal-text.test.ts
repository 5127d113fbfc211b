import { expect, it } from "vitest";
import { terminalText } from "./terminal-text.js";

it("shows CR LF as the end of a line, and no carriage return that would overwrite one", () => {
  expect(terminalText("one\r\ntwo\rthree\r\u001b[39m\n")).toBe("one\ntwo\ufffdthree\u001b[39m\n");
});
