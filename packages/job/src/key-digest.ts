/** The mark of a key: a number of 51 bits, which every kind of output can store. */

/** Each part has 25 bits. `named` is never 0, and `content` is 0 if it is unknown. */
export interface DigestParts {
  /** Covers the parameters and the paths of the inputs. */
  readonly named: number;
  /** Covers the parameters and a sample of the files. It only finds a job that has both another name and other paths. */
  readonly content: number;
  readonly isPeriod: boolean;
}

const half: number = 2 ** 26;

export function keyDigestOf({ named, content, isPeriod }: DigestParts): number {
  return named * half + content * 2 + Number(isPeriod);
}

/** Whether two runs with one key and different names have the same parameters, and the same paths or files. */
export function isTwinDigest(digest: number, otherDigest: number): boolean {
  const [one, other] = [partsOfDigest(digest), partsOfDigest(otherDigest)];
  return (["named", "content"] as const).some((part) => one[part] !== 0 && one[part] === other[part]);
}

export function partsOfDigest(digest: number): DigestParts {
  return {
    named: Math.floor(digest / half),
    content: Math.floor((digest % half) / 2),
    isPeriod: digest % 2 === 1,
  };
}
