import type { Ip } from "#model/ip/index.js";
import { firstPlace } from "../lists.js";

import { addTo, cached } from "../maps.js";

/**
 * One list of a draft. The first change copies the host's list; later ones change the copy in place. Frequent lookups get an index,
 * occasional ones a scan: a single operation pays for no index, and a boot takes time proportional to its steps.
 */
export interface Rows<T> {
  list: readonly T[];
  /** The same list, once it is a private copy. */
  own: T[] | null;
  questions: number;
  /** For each key function, the positions of the rows with each key, ascending. */
  indexes: Map<KeyOf<T>, Map<unknown, number[]>> | null;
  /** Whether the list is sorted; null until checked. Changes keep a sorted list sorted. */
  isOrdered: boolean | null;
}

/** A key function for rows; an index is kept for each one, so it must be a constant. */
type KeyOf<T> = (row: T) => Key | null;
type Key = string | number | Ip;

/** About as many scans as it takes to make an index. */
const FEW_QUESTIONS = 24;

/** Rows that still share the given list. */
export function rowsOf<T>(list: readonly T[], isOrdered: boolean | null = null): Rows<T> {
  return { list, own: null, questions: 0, indexes: null, isOrdered };
}

function isAskedOften<T>(rows: Rows<T>): boolean {
  rows.questions += 1;
  return rows.questions > FEW_QUESTIONS;
}

/** The place of the first row with that key, or -1. */
export function placeBy<T>(rows: Rows<T>, keyOf: KeyOf<T>, key: Key): number {
  if (!isAskedOften(rows)) return rows.list.findIndex((row) => keyOf(row) === key);
  return indexBy(rows, keyOf).get(key)?.[0] ?? -1;
}

/** The rows with that key, in their order. */
export function rowsBy<T>(rows: Rows<T>, keyOf: KeyOf<T>, key: Key): readonly T[] {
  if (!isAskedOften(rows)) return rows.list.filter((row) => keyOf(row) === key);
  const places = indexBy(rows, keyOf).get(key) ?? [];
  return places.map((place) => rows.list[place]).filter((row) => row !== undefined);
}

function indexBy<T>(rows: Rows<T>, keyOf: KeyOf<T>): ReadonlyMap<unknown, readonly number[]> {
  rows.indexes ??= new Map();
  return cached(rows.indexes, keyOf, () => {
    const index = new Map<unknown, number[]>();
    for (const [place, row] of rows.list.entries()) addTo(index, keyOf(row), place);
    return index;
  });
}

/** Whether `firstPlace` may be used: the rows are sorted by `compare`, which is always the same. Rare queries do not check that. */
export function canHalve<T>(rows: Rows<T>, compare: (a: T, b: T) => number): boolean {
  if (rows.isOrdered === null && !isAskedOften(rows)) return false;
  rows.isOrdered ??= rows.list.every((row, place) => compare(rows.list[place - 1] ?? row, row) <= 0);
  return rows.isOrdered;
}

/** Puts a row before the one at that place, or at the end. */
export function insertRow<T>(rows: Rows<T>, place: number, row: T): void {
  if (place < rows.list.length) rows.indexes = null;
  for (const [keyOf, index] of rows.indexes ?? []) addTo(index, keyOf(row), place);
  if (rows.own === null) takeCopy(rows, rows.list.toSpliced(place, 0, row));
  else rows.own.splice(place, 0, row);
}

/** Puts a row in the place of another. */
export function setRow<T>(rows: Rows<T>, place: number, row: T): void {
  const old = rows.list[place];
  if (old === undefined) return;
  for (const [keyOf, index] of rows.indexes ?? []) {
    if (keyOf(old) !== keyOf(row)) movePlace(index, place, [keyOf(old), keyOf(row)]);
  }
  if (rows.own === null) takeCopy(rows, rows.list.with(place, row));
  else rows.own[place] = row;
}

function movePlace(index: Map<unknown, number[]>, place: number, [from, to]: readonly unknown[]): void {
  const isBehind = (other: number): boolean => other >= place;
  const left = cached(index, from, () => []);
  left.splice(firstPlace(left, isBehind), 1);
  const joined = cached(index, to, () => []);
  joined.splice(firstPlace(joined, isBehind), 0, place);
}

/** Takes one row out. */
export function removeRow<T>(rows: Rows<T>, row: T): void {
  const place = rows.list.indexOf(row);
  if (place < 0) return;
  rows.indexes = null;
  if (rows.own === null) takeCopy(rows, rows.list.toSpliced(place, 1));
  else rows.own.splice(place, 1);
}

/** Takes out the rows that are not kept; the list stays the same value where none goes. */
export function keepRows<T>(rows: Rows<T>, isKept: (row: T) => boolean): void {
  if (!rows.list.every(isKept)) replaceRows(rows, rows.list.filter(isKept));
}

/** Replaces the list with a new one, which must not be shared. */
export function replaceRows<T>(rows: Rows<T>, list: T[]): void {
  rows.indexes = null;
  takeCopy(rows, list);
}

function takeCopy<T>(rows: Rows<T>, copy: T[]): void {
  rows.list = copy;
  rows.own = copy;
}
