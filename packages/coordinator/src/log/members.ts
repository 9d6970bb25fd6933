/**
 * A replica's view of the coordinators. Paxos decides who votes, and the roster in the job table has their
 * addresses. While the replica catches up, it passes through outdated rosters. So the addresses that it
 * started with take precedence until it is up to date and the log agrees with them.
 */
import { isIP } from "node:net";
import type { Member, Roster } from "@fanfold/scheduler";
import { hostOfUrl, isWildcardUrl } from "@fanfold/transport";
import type { MemberFile } from "../disk/member-file.js";
import type { PeerPlan } from "../peers/replica-network.js";
import type { ReplicaPlace } from "./starting-members.js";

export interface LoggedMembers {
  /** The ids that decide the next entry of the log. */
  voters(): readonly string[];
  roster(): Roster | undefined;
}

export class Members {
  readonly #place: ReplicaPlace;
  readonly #initial: readonly Member[];
  readonly #log: LoggedMembers;
  #given: ReadonlyMap<string, string> | undefined;
  #ownUrl: string;

  constructor(place: ReplicaPlace, file: MemberFile, log: LoggedMembers) {
    this.#place = place;
    this.#initial = file.members;
    this.#log = log;
    this.#ownUrl = place.url ?? "";
    const isBehind = log.roster() === undefined || (file.joins !== undefined && file.hasJoined !== true);
    if (isBehind) this.#given = mapOf(file.members);
  }

  /** Applies the addresses of the command line, once the replica listens at this one. */
  listensAt(url: string): void {
    const { id, peers, url: advertised } = this.#place;
    const [first, ...others] = this.voters;
    this.#ownUrl = advertised ?? url;
    if (peers !== undefined) this.#given = peers;
    else if (
      first?.id === id &&
      others.length === 0 &&
      (advertised !== undefined || !leadsTo(first.url, url))
    )
      this.#given = new Map([[id, this.#ownUrl]]);
  }

  /** Call it when the replica knows the log as far as its leader does. */
  upToDate(): void {
    const logged = this.#log.roster()?.members;
    const own = this.#given?.get(this.#place.id);
    if (logged !== undefined && (own === undefined || mapOf(logged).get(this.#place.id) === own))
      this.#given = undefined;
  }

  get voters(): readonly Member[] {
    const addresses = this.#addresses();
    return this.#log.voters().map((id) => ({ id, url: addresses.get(id) ?? "" }));
  }

  /** Whether this replica was removed from the cluster, or has not been added yet. */
  get isOutside(): boolean {
    const { id } = this.#place;
    return !this.#log.voters().includes(id) && !this.#logged().some((member) => member.id === id);
  }

  get plan(): PeerPlan {
    const addresses = this.#addresses();
    const roster = this.#log.roster();
    const withAddresses = (members: readonly Member[]): Map<string, string> =>
      new Map(members.map(({ id }) => [id, addresses.get(id) ?? ""]));
    return {
      version: roster?.version ?? 0,
      peers: withAddresses(roster?.members ?? this.#initial),
      dialled: this.#given ?? withAddresses(this.#logged()),
      url: (this.isOutside ? undefined : addresses.get(this.#place.id)) ?? this.#ownUrl,
    };
  }

  #logged(): readonly Member[] {
    const { members = [], joining } = this.#log.roster() ?? {};
    return joining === undefined ? members : [...members, joining];
  }

  #addresses(): ReadonlyMap<string, string> {
    return new Map([...mapOf(this.#initial), ...mapOf(this.#logged()), ...(this.#given ?? [])]);
  }
}

function mapOf(members: readonly Member[]): Map<string, string> {
  return new Map(members.map(({ id, url }) => [id, url]));
}

/** Returns whether a recorded address may still lead to a listener. */
function leadsTo(recorded: string, listening: string): boolean {
  const withoutHost = (url: string): string => url.replace(/\/\/.*:/, "");
  if (withoutHost(recorded) !== withoutHost(listening)) return false;
  return isWildcardUrl(listening) || isIP(hostOfUrl(recorded)) === 0;
}
