import { openLabReach } from "#hosts/transport/index.js";
import { type CommandWords, hostId } from "#model/index.js";
import { hostScriptWords } from "./boot.js";
import type { Lab, LabRecord } from "./lab.js";
import { findPaths, readRecord } from "./lab-record.js";
import { requireRoot } from "./machine.js";
import { say } from "./messages.js";
import { checkPlaces, defaultPlaces, type LabPaths, type LabPlaces } from "./places.js";
import { type ProgramResult, runWords } from "./run-words.js";

/** Names the namespace in which the controller runs, with the files of this machine; every other name is a host's. */
const OPERATOR = "operator";

/** How a command in the lab is run. */
export interface ExecOptions {
  readonly places?: LabPlaces;
  /** What it reads from its standard input; missing: nothing. */
  readonly input?: string;
  /** After this long it is killed, and its code is 124; one minute where it is missing. */
  readonly timeoutMs?: number;
}

/** What a command in the lab did. */
export type ExecResult = ProgramResult;

/** A host of a lab that is up. */
export interface OpenedHost {
  readonly paths: LabPaths;
  readonly record: LabRecord;
}

/** Runs a command on a host through its console, which works whatever its network is like, or as `operator` where the controller runs. */
export async function labExec(
  name: string,
  host: string,
  words: CommandWords,
  { places, ...options }: ExecOptions = {},
): Promise<ExecResult> {
  return runWords(labWords(name, host, words, places), options);
}

/** The words that run a command there, for whoever starts processes himself. They go on to be right when the host boots again. */
export function labWords(name: string, host: string, words: CommandWords, places?: LabPlaces): CommandWords {
  const { lab, paths } = open(name, places);
  if (host !== OPERATOR) return hostScriptWords(paths, findHost(lab, host), ["enter", ...words]);
  if (lab.operator === null) throw say.noOperator(name);
  return hostScriptWords(paths, findHost(lab, lab.operator), ["operate", ...words]);
}

/** The words that run a program of this machine in the network of a host, whatever files that host has. */
export function labNetworkWords(
  name: string,
  host: string,
  words: CommandWords,
  places?: LabPlaces,
): CommandWords {
  const { lab, paths } = open(name, places);
  return hostScriptWords(paths, findHost(lab, host), ["operate", ...words]);
}

/** Reaches the hosts of a lab through their consoles. */
export function labReach(name: string, places?: LabPlaces): ReturnType<typeof openLabReach> {
  const { lab, paths } = open(name, places);
  return openLabReach((id) => {
    const host = lab.hosts.find((candidate) => candidate.id === id);
    return host === undefined ? null : hostScriptWords(paths, host, ["enter", "sh"]);
  });
}

/** Opens a lab that stands; throws where there is none, or this user may not. */
export function open(
  name: string,
  places = defaultPlaces(),
): { readonly lab: Lab; readonly paths: LabPaths } {
  requireRoot();
  const paths = findPaths(checkPlaces(places), name);
  return { lab: readRecord(paths), paths };
}

/** Opens one host of a lab; throws if either is missing. */
export function openHost(name: string, host: string, places?: LabPlaces): OpenedHost {
  const { lab, paths } = open(name, places);
  return { paths, record: findHost(lab, host) };
}

/** The host of that name; throws where there is none. */
function findHost(lab: Lab, name: string): LabRecord {
  const found = lab.hosts.find(({ id }) => id === hostId(name));
  if (found === undefined) throw say.unknownHost(lab.name, name);
  return found;
}
