/** Events as `data/events.ts` makes them. Like most users, the jobs give a type and declare no fields. */
import { jsonLines, parquet } from "fanfold";

interface Account {
  readonly id: number;
  readonly login: string;
}

export interface Event {
  readonly id: string;
  readonly type: string;
  readonly actor: Account;
  readonly org?: Account;
  readonly repo: { readonly id: number; readonly name: string };
  readonly payload: {
    readonly action?: string;
    readonly commits?: readonly { readonly author: { readonly name: string }; readonly message: string }[];
  };
  readonly created_at: string;
}

export const events = jsonLines<Event>();
export const stored = parquet<Event>();
