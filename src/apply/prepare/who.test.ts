import { expect, it } from "vitest";
import { newController, whoControls } from "./who.js";

it("A controller's id names its user and its machine, in characters that hosts accept", () => {
  const controller = newController("ann-b@desk.lan");
  expect(controller).toMatch(/^[A-Za-z0-9-]+$/);
  expect(whoControls(controller)).toBe("ann-b@desk-lan");
  expect(whoControls("ops-desk-3f2a91c4")).toBe("ops-desk");
});
