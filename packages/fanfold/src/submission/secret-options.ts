// Separate from `brought.ts`, whose types import packages that users do not install.
export interface SecretOptions {
  /**
   * Environment variables for this job's processes only: the names of variables of this process, or names with their
   * values. They are masked in the job's log and errors, and a cluster keeps them out of its log and backups.
   */
  readonly secrets?: readonly string[] | Readonly<Record<string, string | undefined>>;
}
