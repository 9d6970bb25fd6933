#!/usr/bin/env bash
# Makes COMMIT/stored.tar.gz: what the build of this checkout leaves in the folders of three coordinators that are killed. `pnpm release` calls it.
#   test/released/store.sh COMMIT
set -euo pipefail
cd "$(dirname "$0")"
commit=${1:?which commit?}
dir=/tmp/fanfold-compat-$commit # the log names files here
exec 9> "$dir.lock" && flock 9 # stored-folders.test.ts uses it too
pids=()
clean() {
  for pid in "${pids[@]}"; do kill -9 "$pid" 2>/dev/null || true; done
  rm -rf "$dir"
}
trap clean EXIT

fanfold="node $PWD/../../packages/cli/bin/fanfold.js"
export FANFOLD_TOKEN=a-token-for-tests-only
export FANFOLD_COORDINATORS=ws://127.0.0.1:17901,ws://127.0.0.1:17902,ws://127.0.0.1:17903

rm -rf "$dir" && mkdir -p "$dir/jobs" "$dir/in" "$dir/out" "$dir/data"
cp jobs/*.ts "$dir/jobs/"
for line in $(seq 500); do printf 'line %d of %d\n' "$line" $((line % 7)); done > "$dir/in/lines.txt"

peers=a=127.0.0.1:17901,b=127.0.0.1:17902,c=127.0.0.1:17903
port=17901
for id in a b c; do
  $fanfold coordinator --id "$id" --listen "127.0.0.1:$port" --peers "$peers" --data-dir "$dir/data/$id" 2> /dev/null &
  pids+=($!)
  port=$((port + 1))
done
$fanfold worker --name w --slots 1 --data-dir "$dir/worker" 2> /dev/null &
pids+=($!)

# Until they have a leader.
for _ in $(seq 30); do
  $fanfold submit "$dir/jobs/count.ts" "$dir/in" --out "$dir/out/count" --reducers 3 --quiet && break
done
$fanfold submit "$dir/jobs/fails.ts" "$dir/in" --out "$dir/out/fails" --quiet 2> /dev/null || true
$fanfold submit "$dir/jobs/count.ts" "$dir/in" --out "$dir/out/nightly" --key nightly --quiet
$fanfold submit "$dir/jobs/load.ts" "$dir/in" --out "$dir/out/lake" --mode append --cron "0 0 1 1 *" --quiet
$fanfold wait "$($fanfold schedules run load)"
$fanfold schedules pause load
paused=$($fanfold submit "$dir/jobs/slow.ts" "$dir/in" --out "$dir/out/slow" --detach)
$fanfold pause "$paused"
$fanfold jobs --json > "$dir/jobs.json"
for pid in "${pids[@]}"; do kill -9 "$pid" 2>/dev/null || true; done
wait 2>/dev/null || true

rm -rf "$dir/worker"
mkdir -p "$commit"
# Jobs remember when their input was changed, to less than a second.
tar czf "$commit/stored.tar.gz" --format=pax --owner=0 --group=0 --numeric-owner -C "$dir" .
