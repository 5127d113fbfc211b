import {
  type HostAnswer,
  type HostId,
  type HostReach,
  type HostSession,
  STATE_FOLDER,
} from "#model/index.js";
import type { Courier, HostProgram } from "../ports/ports.js";
import { parseStatus } from "../protocol/parse-answers.js";
import type { HostStatus } from "../terms/host-record.js";
import type { HostReply } from "../terms/host-reply.js";
import { briefLoginError } from "../terms/lost-logins.js";
import { messages } from "../wording/messages.js";
import { claimedBy } from "./effects.js";
import { chooseUpload, installWords, parseVersion, versionOf } from "./install.js";
import { BAD_USAGE, isMissing, isRefusedBySudo, replyOf } from "./read-answer.js";

/** What a client needs to know of its host. */
export interface HostClientOptions {
  readonly host: HostId;
  readonly reach: HostReach;
  readonly hostProgram: HostProgram;
  readonly requestTimeoutMs: number;
  /** The run it acts for; if omitted, the client only queries. */
  readonly speaker?: Speaker;
}

/** The controller working on a run. A host obeys one controller of a run: the one that claimed it last. */
export interface Speaker {
  readonly run: string;
  /** Letters, digits and `-`; unique to each process that works on the run. */
  readonly controller: string;
  /** The controllers it may replace, as listed in the journal; `any`: any controller. */
  readonly predecessors: readonly string[] | "any";
  /** Missing if the hosts keep no copy of the run. */
  readonly courier?: Courier | undefined;
}

/** The first line of an answer if the host has stored the parcel. */
const STORED = "copied\n";

/** The subcommands about a run that read input of their own, and so cannot carry a parcel. */
const WITH_INPUT: readonly string[] = ["stage", "trial-boot"];

/** A parcel that travels alone is not worth a long wait. */
const SHARING_MS = 5000;

/** Several clients may add scripts to one host at the same moment, and only one of them succeeds each time. */
const SCRIPT_TRIES = 8;

/**
 * The client of one host's host program. It sends each request once; the caller that observes the host (`carryOut`) decides whether to
 * resend one whose answer was lost.
 */
export class HostClient {
  readonly host: HostId;
  readonly requestTimeoutMs: number;
  readonly #options: HostClientOptions;
  #session: HostSession | null = null;
  #hasClaimed = false;
  #use: "kept" | "fresh" | "booting" = "kept";

  constructor(options: HostClientOptions) {
    this.host = options.host;
    this.requestTimeoutMs = options.requestTimeoutMs;
    this.#options = options;
  }

  /**
   * Sends one subcommand and reads its exit code; `value` is the host program's output. Requests about a run or its records are sent in
   * this controller's name. A host that does not yet know of the takeover is informed first; if it refuses, the subcommand is not sent.
   */
  async tell(
    args: readonly string[],
    input = "",
    timeoutMs = this.requestTimeoutMs,
  ): Promise<HostReply<string>> {
    const [subcommand = "", id, ...rest] = args;
    const { speaker } = this.#options;
    if (id === undefined || speaker === undefined) return this.#send(args, input, timeoutMs);
    if (subcommand === "claim") return this.#claim(speaker);
    const had = this.#hasClaimed ? null : await this.#claim(speaker);
    if (had !== null && had.kind !== "done") return had;
    const named = [subcommand, `${id}@${speaker.controller}`, ...rest];
    return WITH_INPUT.includes(subcommand)
      ? this.#send(named, input, timeoutMs)
      : this.#carry(named, timeoutMs);
  }

  /** Sends the entries of the journal that no request has carried, if there is a session. The host refuses any controller but its own. */
  async share(): Promise<void> {
    const { speaker } = this.#options;
    const parcel = this.#session === null ? null : speaker?.courier?.(this.host);
    if (!speaker || !parcel) return;
    const reply = await this.glance(
      ["copy", `${speaker.run}@${speaker.controller}`],
      parcel.text,
      SHARING_MS,
    );
    if (reply.kind === "done" && reply.value === STORED) parcel.onStored();
  }

  /** The host stores the parcel before it acts, so its copy announces whatever it has done. */
  async #carry(args: readonly string[], timeoutMs: number): Promise<HostReply<string>> {
    const parcel = this.#options.speaker?.courier?.(this.host);
    const reply = await this.#send(args, parcel?.text ?? "", timeoutMs);
    if (reply.kind !== "done" || !reply.value.startsWith(STORED)) return reply;
    parcel?.onStored();
    return { kind: "done", value: reply.value.slice(STORED.length) };
  }

  /** Sends a read-only subcommand, without a controller's name. Retries once over a fresh session if the answer is lost. */
  async look(args: readonly string[]): Promise<HostReply<string>> {
    const first = await this.#send(args, "", this.requestTimeoutMs);
    return first.kind === "unknown" ? this.#send(args, "", this.requestTimeoutMs) : first;
  }

  /**
   * Returns the host's copy of a run, or with null the lines that describe all its runs. A host without the host program, or with that of
   * a release that kept no copies, has none.
   */
  async readCopy(run: string | null): Promise<HostReply<string>> {
    const words = ["sh", `${this.#folder()}/pointsman-host`, "runs", ...(run === null ? [] : [run])] as const;
    const answer = await this.#run(words, "");
    const hasNone = isMissing(answer) || (answer.kind === "ended" && answer.code === BAD_USAGE);
    return hasNone ? { kind: "done", value: "" } : replyOf(answer);
  }

  /**
   * Sends a read-only subcommand that must not get in the way of a rollback. It waits for no login, and keeps a session whose host is
   * merely slow: behind a new firewall, there may be no other.
   */
  async glance(args: readonly string[], input: string, timeoutMs: number): Promise<HostReply<string>> {
    const session = this.#session;
    if (session === null) return { kind: "unreachable", why: messages.noSession() };
    const program = ["sh", `${this.#folder()}/pointsman-host`] as const;
    const answer = await session.run({ words: [...program, ...args], input, timeoutMs });
    const last =
      answer.kind === "timed-out"
        ? await session.run({ words: [...program, "holder"], input: "", timeoutMs })
        : answer;
    if (last.kind !== "ended") await this.renew();
    return replyOf(answer);
  }

  async #claim({ run, controller, predecessors }: Speaker): Promise<HostReply<string>> {
    const before = predecessors === "any" ? [predecessors] : predecessors;
    const reply = await this.#carry(["claim", `${run}@${controller}`, ...before], this.requestTimeoutMs);
    this.#hasClaimed ||= reply.kind === "done";
    return reply;
  }

  /**
   * A host that lacks a script for the request has done nothing. It gets the script, and then the request again. If that fails, the
   * request has not reached its script: callers would take a refusal for the answer of an earlier release, and go on.
   */
  async #send(args: readonly string[], input: string, timeoutMs: number): Promise<HostReply<string>> {
    const words = ["sh", `${this.#folder()}/pointsman-host`, ...args] as const;
    for (let tries = 1; ; tries += 1) {
      const reply = replyOf(await this.#run(words, input, timeoutMs));
      if (reply.kind !== "refused" || reply.reason?.code !== "scripts") return reply;
      const added = await this.#install(reply.reason.names);
      const mayWork = added.kind === "done" || added.kind === "failed";
      if (!mayWork || tries === SCRIPT_TRIES)
        return { kind: "unreachable", why: added.kind === "done" ? reply.why : added.why };
    }
  }

  /**
   * Installs the host program, unless the installed one reports the same text. Idempotent; an incomplete upload is never put in place.
   * A user who may only run the host program (sudo) cannot install it, so the operator must. A program that another run installed and
   * is using is left alone, and answers read-only queries.
   */
  install(): Promise<HostReply<string>> {
    return this.#install([]);
  }

  async #install(scripts: readonly string[]): Promise<HostReply<string>> {
    const { hostProgram, speaker } = this.#options;
    const answer = await this.#run(["sh", `${this.#folder()}/pointsman-host`, "version"], "");
    const asked = replyOf(answer);
    if (asked.kind === "unreachable") return asked;
    const installed = asked.kind === "done" ? parseVersion(asked.value) : null;
    const wanted = [...(hostProgram.scriptsOf?.(this.host) ?? []), ...scripts];
    const upload = chooseUpload(hostProgram, isMissing(answer) ? "missing" : installed, wanted);
    if (upload === null) return asked;
    const holder = installed === null || upload.isAddition ? null : await this.#holder();
    if (holder !== null && holder !== speaker?.run) return speaker === undefined ? asked : claimedBy(holder);
    const laid = await this.#run(installWords(this.#folder(), upload), upload.text);
    if (!isRefusedBySudo(laid)) return replyOf(laid);
    const why = messages.mayNotInstall(this.#folder(), versionOf(hostProgram), installed?.version ?? null);
    return { kind: "refused", why };
  }

  /** The run that has claimed the host, as the program there says. */
  async #holder(): Promise<string | null> {
    const reply = replyOf(await this.#askStatus());
    const status = reply.kind === "done" ? parseStatus(reply.value) : null;
    return status?.ok === true ? status.value.claim : null;
  }

  /**
   * Like `observe`, but over a new login, which proves that the host is reachable. If the login fails, the old session is kept: behind
   * a firewall that drops only new connections, it can roll back without waiting for the timer.
   */
  async observeAfresh(): Promise<HostReply<HostStatus>> {
    const why = await this.#logInAgain("fresh");
    return why === null ? this.observe() : { kind: "unreachable", why };
  }

  /** Replaces every connection to the host with a new login, those of probes too. They stay if it fails. A lost host is not waited for. */
  async replaceConnections(): Promise<void> {
    if (this.#session !== null) await this.#logInAgain("sole");
  }

  /** Returns null, or why the old session stays. */
  async #logInAgain(use: "fresh" | "sole"): Promise<string | null> {
    const old = this.#session;
    this.#use = "fresh";
    this.#session = null;
    const opened = await this.#open(use);
    if (typeof opened === "string") {
      this.#session = old;
      return opened;
    }
    await old?.close();
    return null;
  }

  /** Returns the host's status. Retries once over a fresh session if the answer is lost. */
  async observe(): Promise<HostReply<HostStatus>> {
    const first = await this.#observeOnce();
    return first.kind === "unknown" ? this.#observeOnce() : first;
  }

  async #observeOnce(): Promise<HostReply<HostStatus>> {
    const reply = replyOf(await this.#askStatusOrInstall());
    if (reply.kind !== "done") return reply;
    const status = parseStatus(reply.value);
    return status.ok ? { kind: "done", value: status.value } : { kind: "unknown", why: status.error };
  }

  /**
   * If a host has lost the program and its state, for example by keeping them in memory and rebooting, the program is reinstalled and
   * reports what remains.
   */
  async #askStatusOrInstall(): Promise<HostAnswer> {
    const answer = await this.#askStatus();
    return isMissing(answer) && (await this.install()).kind === "done" ? this.#askStatus() : answer;
  }

  #askStatus(): Promise<HostAnswer> {
    return this.#run(["sh", `${this.#folder()}/pointsman-host`, "status"], "");
  }

  /** The next request logs in again. */
  async renew(use: "fresh" | "booting" = "fresh"): Promise<void> {
    this.#use = use;
    const session = this.#session;
    this.#session = null;
    await session?.close();
  }

  async #run(
    words: readonly [string, ...string[]],
    input: string,
    timeoutMs = this.requestTimeoutMs,
  ): Promise<HostAnswer> {
    const opened = await this.#open();
    if (typeof opened === "string") return { kind: "unreachable", why: opened };
    const answer = await opened.run({ words, input, timeoutMs });
    if (answer.kind !== "ended") await this.renew();
    return answer;
  }

  async #open(use: "kept" | "fresh" | "sole" | "booting" = this.#use): Promise<HostSession | string> {
    if (this.#session !== null) return this.#session;
    const opened = await this.#options.reach.open(this.host, "change", use);
    if (!opened.ok) {
      const { error } = opened;
      // A host that refuses the login needs advice of its own. Silence is often shared, and the report advises on it once.
      const isShared = error.brief !== undefined && error.login === undefined;
      return isShared ? briefLoginError(error) : `${error.why} ${error.hint}`.trim();
    }
    this.#session = opened.value;
    return opened.value;
  }

  #folder(): string {
    return this.#options.hostProgram.folderOf?.(this.host) ?? STATE_FOLDER;
  }
}
