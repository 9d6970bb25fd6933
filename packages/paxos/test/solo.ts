/** One replica, `a`, alone with a test that plays its peers and its disk. */
import {
  type Ballot,
  type DurableRecord,
  type Effect,
  type Entry,
  type HeartbeatReply,
  type Input,
  type LogSnapshot,
  type Message,
  paxosRules,
  Replica,
  type ReplicaOptions,
  type Rules,
  recoverState,
  zeroBallot,
} from "../src/index.js";
import { SwapMachine } from "./simulation/swap-machine.js";

type Of<Type> = Extract<Message, { type: Type }>;

export const five = ["a", "b", "c", "d", "e"];
export const ballot = (round: number, replica = "b"): Ballot => ({ round, replica });
export const swap = (value: string, session = 0, sequence = 1): Entry => ({
  type: "command",
  session,
  sequence,
  command: { key: "k", value },
});

export const prepare = (ballot: Ballot): Of<"prepare"> => ({ type: "prepare", ballot });
export const promise = (ballot: Ballot, more: Partial<Of<"promise">> = {}): Message => ({
  type: "promise",
  ballot,
  decidedIndex: 0,
  accepted: [],
  incarnation: 1,
  remembered: [],
  ...more,
});
export const accept = (ballot: Ballot, entries: Entry[], more: Partial<Of<"accept">> = {}): Message => ({
  type: "accept",
  ballot,
  base: 1,
  first: 1,
  entries,
  decidedIndex: 0,
  ...more,
});
export const accepted = (ballot: Ballot, upTo: number, incarnation = 1): Message => ({
  type: "accepted",
  ballot,
  upTo,
  incarnation,
});
export const heartbeat = (more: Partial<Of<"heartbeat">> = {}): Message => ({
  type: "heartbeat",
  sentAt: 0,
  leading: undefined,
  decidedIndex: 0,
  incarnation: 1,
  ...more,
});
export const reply = (sentAt: number, more: Partial<HeartbeatReply> = {}): Message => ({
  type: "heartbeatReply",
  sentAt,
  leader: zeroBallot,
  happy: false,
  leads: false,
  voting: true,
  leased: undefined,
  decidedIndex: 0,
  checksum: undefined,
  incarnation: 1,
  ...more,
});
export const decidedEntries = (ballot: Ballot, first: number, entries: Entry[]): Message => ({
  type: "entries",
  first,
  slots: entries.map((entry) => ({ ballot, entry })),
  decidedIndex: first + entries.length - 1,
});
export const snapshotAt = (index: number, more: Partial<LogSnapshot> = {}): Of<"snapshot"> => ({
  type: "snapshot",
  snapshot: {
    index,
    members: ["a", "b", "c"],
    reign: zeroBallot,
    sessions: [],
    state: { registers: new Map([["k", `at ${index}`]]), hash: 0 },
    ...more,
  },
  decidedIndex: index,
});

export function only<Type extends Effect["type"]>(effects: readonly Effect[], type: Type) {
  return effects.filter((effect): effect is Extract<Effect, { type: Type }> => effect.type === type);
}

/** The messages of one type, each with its receiver. */
export function sent<Type extends Message["type"]>(
  effects: readonly Effect[],
  type: Type,
  receiver?: string,
) {
  return only(effects, "send")
    .filter(({ to, message }) => message.type === type && to === (receiver ?? to))
    .map(({ to, message }) => ({ to, ...(message as Of<Type>) }));
}

export const proposed = (effects: readonly Effect[], to = "b") =>
  sent(effects, "accept", to).flatMap(({ entries }) => entries);
export const written = (effects: readonly Effect[]) =>
  only(effects, "persist").flatMap(({ records }) => records.filter(({ type }) => type !== "mark"));

export type SoloOptions = Partial<ReplicaOptions> & { rules?: Rules; disk?: DurableRecord[] };

/** With the default options, a round has 10 ticks, a lease 20, and heartbeats and retries come after 3. */
export class Solo {
  readonly disk: DurableRecord[];
  /** The peers that answer heartbeats, and what they say. */
  answers: Record<string, Partial<HeartbeatReply>> = {};
  /** While it is set, writes end only by `finishWrite`. */
  isDiskSlow = false;
  machine = new SwapMachine();
  now = 0;
  readonly #options: SoloOptions;
  #replica!: Replica;
  #write: Extract<Effect, { type: "persist" }> | undefined;
  #boots = 0;

  constructor(options: SoloOptions = {}) {
    this.#options = options;
    this.disk = options.disk ?? [{ type: "incarnation", incarnation: 1, voting: true }];
    this.restart();
  }

  get status() {
    return this.#replica.status;
  }

  get ballot() {
    return this.status.ballot;
  }

  /** Loses the write that is in progress. */
  restart(): this {
    const { rules = paxosRules, disk: _, ...options } = this.#options;
    this.machine = new SwapMachine();
    this.#replica = new Replica(
      { id: "a", members: ["a", "b", "c"], seed: ++this.#boots, ...options },
      { machine: this.machine, storage: recoverState(this.disk), rules },
    );
    [this.now, this.answers, this.#write] = [0, {}, undefined];
    return this;
  }

  /** Waits for the end of the roll call, and of any lease from before the start. */
  warmUp(): this {
    this.ticks(20);
    return this;
  }

  give(input: Input): Effect[] {
    const effects = this.#replica.step(input);
    this.#write = only(effects, "persist")[0] ?? this.#write;
    return this.isDiskSlow ? effects : [...effects, ...this.finishWrite()];
  }

  finishWrite(): Effect[] {
    if (!this.#write) return [];
    const { records, upTo } = this.#write;
    this.#write = undefined;
    this.disk.push(...records);
    return this.give({ type: "persisted", upTo });
  }

  hear(from: string, message: Message): Effect[] {
    return this.give({ type: "message", from, message });
  }

  propose(value: string, session = 0, sequence = 1): Effect[] {
    return this.give({ type: "propose", session, sequence, command: { key: "k", value } });
  }

  /** Lets the ticks pass at once, as on a machine that was suspended. */
  pause(count: number): Effect[] {
    this.now += count;
    const effects = this.give({ type: "tick", count });
    const asked = sent(effects, "heartbeat").filter(({ to }) => to in this.answers);
    return [...effects, ...asked.flatMap(({ to, sentAt }) => this.hear(to, reply(sentAt, this.answers[to])))];
  }

  ticks(count: number): Effect[] {
    return Array.from({ length: count }, () => this.pause(1)).flat();
  }

  /** Returns which of the next ticks, counted from 1, send such a message. */
  ticksThatSend(type: Message["type"], count: number, to?: string): number[] {
    return Array.from({ length: count }, (_, i) => i + 1).filter(
      () => sent(this.pause(1), type, to).length > 0,
    );
  }

  /** All peers report that they have no leader, for one round. */
  campaign(): Effect[] {
    for (const { id } of this.status.peers) this.answers[id] = {};
    return this.ticks(10);
  }

  /** Gets a lease from `b` with the next heartbeat, and returns in the tick of that heartbeat. */
  getLease(): void {
    const [asked] = sent(this.pause(3), "heartbeat");
    this.hear("b", reply(this.now, { leased: asked?.leading }));
  }
}

export const follower = (options?: SoloOptions) => new Solo(options).warmUp();

export function candidate(options?: SoloOptions): Solo {
  const a = follower(options);
  a.campaign();
  return a;
}

/** It has the promises of the smallest quorum, which has also accepted the term's first entry, in slot 1. */
export function leader(options?: SoloOptions): Solo {
  const a = candidate(options);
  const voters = a.status.members.slice(1, 1 + Math.floor(a.status.members.length / 2));
  for (const id of voters) a.hear(id, promise(a.ballot));
  for (const id of voters) a.hear(id, accepted(a.ballot, 1));
  return a;
}
