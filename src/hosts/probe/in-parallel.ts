import pLimit from "p-limit";

/** Works on all items, at most `limit` at the same time; the results are in the order of the items. */
export async function inParallel<Item, Value>(
  items: readonly Item[],
  limit: number,
  work: (item: Item) => Promise<Value>,
): Promise<readonly Value[]> {
  return pLimit(limit).map(items, (item) => work(item));
}
