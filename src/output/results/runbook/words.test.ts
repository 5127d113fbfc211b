import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { block, feedText, quotePath } from "./words.js";

function paste(markdown: string): string {
  expect(markdown).not.toMatch(/(?!\n)\p{Cc}/u);
  const [, , script = ""] = /^(`+)bash\n(.*?)^\1/ms.exec(markdown) ?? [];
  return execFileSync("sh", ["-ec", script], { encoding: "utf8" });
}

it.each(["a\n```\nEOF\n$HOME\n", "", "no line feed", "# \u001b[31m 'red' \\c 100%\r\n\n\u202e1"])(
  "A pasted block writes %j unchanged",
  (text) => {
    expect(paste(block(feedText("cat", text)))).toBe(text);
  },
);

it("A pasted path keeps its control characters", () => {
  const path = "/etc/it's\u001b1.yaml";
  expect(paste(block([`printf %s ${quotePath(path)}`]))).toBe(path);
});
