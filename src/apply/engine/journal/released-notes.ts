import type { NoteData } from "./note-fields.js";

/** The data of a note that an earlier release wrote as text only; null if it has none. Never reword the texts of this file. */
export function releasedData(what: string, detail: string): NoteData | null {
  switch (what) {
    case "health-before":
      return { kind: what, isMeasured: detail === "healthy" };
    case "take-all-back":
      return { kind: what, isAsked: detail === "Taken back as the operator asked" };
    case "kubernetes-not-measured":
      return { kind: "no-kubectl", servers: [...detail.matchAll(/`([^`]+)`/g)].map(([, host = ""]) => host) };
    case "awaited-pod":
      return awaitedPod(detail);
  }
  const [, owner, node, atEnd] = /^renewed \S+ (\S+) on (\S*)( at the end)?$/.exec(what) ?? [];
  if (owner === undefined || node === undefined) return null;
  return { kind: atEnd === undefined ? "pod-renewed" : "cilium-renewed", owner, node, for: detail };
}

function awaitedPod(detail: string): NoteData {
  const found = /^(\S+)\/(\S+) (\S+) on (\S+), of (\S+) (\S+) with (\d+) ready$/.exec(detail);
  const [, namespace = "", name = "", uid = "", node = "", kind = "", owner = "", wanted] = found ?? [];
  const pod = { namespace, name, uid, node, controller: { kind, uid: owner } };
  return { kind: "awaited-pod", awaited: found && { pod, wanted: Number(wanted) } };
}

/** The cause of a refusal without the last sentence that earlier releases stored with it. */
export function withoutReleasedEnding(why: string): string {
  return why.replace(/ No host was changed\.$/, "");
}
