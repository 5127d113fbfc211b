import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { shellCommand } from "#model/text/index.js";
import type { Run } from "../cli/command-line.js";
import { ROOT } from "../repository/root.js";

/** Where an operator follows a runbook. */
interface RunbookDesk {
  /** Runs a script in a shell. */
  readonly paste: (script: string) => Promise<Run>;
  /** Leads `ssh` to the lab's hosts. */
  readonly sshConfig: string;
  /** Runs a script at a host's console. */
  readonly on: (host: string, script: string) => Promise<unknown>;
}

const MOST_TRIES = 60;

/** Pastes each block in order, repeats those that say so, makes the edits, and returns the output. Throws at the first failure. */
export async function followRunbook(page: string, desk: RunbookDesk): Promise<string> {
  const said: string[] = [];
  for (const [, sentence = "", language, block = ""] of page.matchAll(
    /^(.*)\n\n```(\w+)\n([\s\S]*?)^(?=```$)/gm,
  )) {
    const [, host, draft] = /Edit this copy .* on `(.*)` as follows: `(.*?)`/.exec(sentence) ?? [];
    if (host !== undefined) await desk.on(host, shellCommand(["sed", "-i", toSed(block), String(draft)]));
    // The last block only shows logs and pods to a person.
    if (language === "bash" && !block.includes("journalctl"))
      said.push(await pasteBlock(desk, sentence, block));
  }
  return said.join("");
}

async function pasteBlock(desk: RunbookDesk, sentence: string, block: string): Promise<string> {
  const script = `set -e
ssh() { command ssh -F '${desk.sshConfig}' "$@"; }
pointsman() { ${shellCommand([process.execPath, join(ROOT, "bin/pointsman")])} "$@"; }
${block}`;
  for (let tries = 1; ; tries += 1) {
    const { code, stdout, stderr } = await desk.paste(script);
    if (code === 0 && isAsExpected(sentence, block, stdout)) return stdout;
    if (tries === MOST_TRIES || !/Repeat this|Wait until/.test(sentence))
      throw new Error(`${sentence}\n${block}\nexit ${code}: ${stdout}${stderr}`);
    await sleep(1000);
  }
}

function isAsExpected(sentence: string, block: string, output: string): boolean {
  const [, each] = /each server prints `(.*?)`/.exec(sentence) ?? [];
  if (each !== undefined) return output.split(each).length === block.split(/^ssh /m).length;
  const [, node, address] = /Wait until `(.*?)` is Ready with InternalIP ([\w:.]*\w)/.exec(sentence) ?? [];
  if (node !== undefined)
    return output.split("\n").some((line) => line.startsWith(`${node} `) && line.includes(` ${address} `));
  return sentence.includes("prints nothing") ? output === "" : !/FAILED|UNEXPECTED/.test(output);
}

/** Edits by line number, because the context may have masked secrets. */
function toSed(edit: string): string {
  const additions: string[] = [];
  const deletions: string[] = [];
  let at = 0;
  for (const line of edit.split("\n")) {
    if (line.startsWith("+")) additions.push(`${at}a\\\n${line.slice(1)}`);
    else at = line.startsWith("@@") ? Number(line.split(" ")[2]) - 1 : at + 1;
    if (line.startsWith("-")) deletions.push(`${at}d`);
  }
  return [...additions, ...deletions].join("\n");
}
