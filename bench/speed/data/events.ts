/** Nested JSON events in the shape of GH Archive's. Users and repositories are skewed, and payloads differ by type. */
import { Random } from "./random.js";
import type { RecordGenerator } from "./record-generator.js";
import { ZipfSampler } from "./zipf-sampler.js";

const [userCount, repoCount] = [200_000, 50_000];
const words =
  'fix add the test for a crash in parser when input is empty исправить ошибку 修复 "quoted" update\n'.split(
    " ",
  );
const firstMs = Date.UTC(2024, 0, 1);

export function events(seed: number): RecordGenerator {
  const random = new Random(seed);
  const [users, repos] = [new ZipfSampler(userCount, random), new ZipfSampler(repoCount, random)];
  let [id, ms] = [34_000_000_000, firstMs];
  return {
    write(target, at) {
      id += 1 + random.below(5);
      ms += random.below(200);
      const repo = repos.next();
      const name = `owner${repo % 9973}/project-${repo}`;
      const [type, payload] = payloadOf(name, random);
      const event = {
        id: String(id),
        type,
        actor: accountOf("user", users.next()),
        repo: { id: 1000 + repo, name, url: `https://api.example.com/repos/${name}` },
        payload,
        public: true,
        created_at: new Date(ms).toISOString(),
        ...(repo % 4 === 0 && { org: accountOf("org", repo % 9973) }),
      };
      return at + target.write(`${JSON.stringify(event)}\n`, at);
    },
  };
}

function accountOf(kind: string, rank: number): object {
  const login = `${kind}${rank}`;
  return {
    id: rank,
    login,
    url: `https://api.example.com/users/${login}`,
    avatar_url: `https://avatars.example.com/u/${rank}?`,
  };
}

function payloadOf(repo: string, random: Random): readonly [type: string, payload: object] {
  const some = <T>(most: number, make: () => T): T[] => Array.from({ length: 1 + random.below(most) }, make);
  const text = (most: number): string => some(most, () => words[random.below(words.length)]).join(" ");
  const sha = (): string =>
    Array.from({ length: 5 }, () => random.uint32().toString(16).padStart(8, "0")).join("");
  const draw = random.below(10);
  if (draw < 2) return ["WatchEvent", { action: "started" }];
  if (draw < 4) {
    const labels = some(3, () => ({
      name: text(1),
      color: sha().slice(0, 6),
      default: random.below(2) === 0,
    }));
    const user = accountOf("user", random.below(userCount));
    const issue = {
      number: random.below(5000),
      title: text(10),
      user,
      labels,
      milestone: null,
      body: text(300),
    };
    return ["IssuesEvent", { action: random.below(3) === 0 ? "closed" : "opened", issue }];
  }
  const commits = some(4, () => {
    const [own, author] = [sha(), `author${random.below(userCount)}`];
    const url = `https://api.example.com/repos/${repo}/commits/${own}`;
    return {
      sha: own,
      author: { email: `${author}@example.com`, name: author },
      message: text(20),
      distinct: true,
      url,
    };
  });
  return ["PushEvent", { size: commits.length, ref: "refs/heads/main", head: sha(), before: sha(), commits }];
}
