/** Counts down the steps of work that a simulation may still do. A step is about one packet through a small network. */
export interface WorkMeter {
  left: number;
}
