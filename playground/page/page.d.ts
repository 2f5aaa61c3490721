// What the simulator says, as JSON (playground/told.cpp).

type Setting = { name: string; meaning: string; kind: "flag" | "number" | "length" | "text"; words: string[] };
type Value = string | number | boolean;
type LockChoice = { name: string; summary: string; tokens: boolean; store: boolean; readers: boolean; lease: string; settings: Setting[] };
type Workload = { name: string; summary: string; readers: boolean; settings: Setting[] };
type Free = { place: string; least: string; most: string; words: string[] };
type Challenge = { name: string; title: string; ask: string; hint: string; praise: string; free: Free[] };

type Choices = {
  locks: LockChoice[];
  workloads: Workload[];
  faults: { name: string; summary: string; amount: string }[];
  resources: { name: string; meaning: string }[];
  scenarios: { name: string; title: string; story: string; fix: string }[];
  challenges: Challenge[];
};

type Fault = { kind: string; targets: string[]; lasts: number; amount: string; step: string; at: number };
type Scenario = {
  lock: string; workload: string; resource: string; clients: number; duration: number; seed: string;
  lock_settings: Record<string, Value>; workload_settings: Record<string, Value>; faults: Fault[];
};

/** Instants and lengths are milliseconds of the run. */
type Grip = { place: string; name: string; text: string; lane: string; from: number; to: number };
type Told = {
  wrong?: string;
  digest: string; gravity: string; title: string; lead: string; picture: string; moments: number[];
  grips: Grip[]; scenario: Scenario; nodes: string[];
};

type Simulator = {
  choices: Choices;
  openFile(text: string): Told;
  openSaved(name: string): Told;
  openChallenge(name: string): Told;
  /** Each change is "PLACE=VALUE". The run is seen to its end, also without any. */
  change(...changes: string[]): Told;
  /** A long run is followed only as far as its picture goes. */
  pull(grip: number, milliseconds: number): Told;
  /** Whether the challenge is solved; why not, if there is more to say. */
  judge(): { solved: boolean; why: string };
  /** The scenario as a file. */
  save(): string;
};
