/** Asks for the token, once per tab. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { restart } from "../live/news.js";
import { refusal, signIn } from "../live/session.js";

export function SignIn(): JSX.Element {
  const given = useSignal("");
  return (
    <main class="sign-in">
      <form
        onSubmit={(event) => {
          event.preventDefault();
          signIn(given.value.trim());
          restart();
        }}
      >
        <h1>Fanfold</h1>
        <label>
          <span>The cluster's token</span>
          <input
            type="password"
            autocomplete="off"
            spellcheck={false}
            required
            value={given.value}
            onInput={(event) => {
              given.value = event.currentTarget.value;
            }}
          />
        </label>
        <button type="submit" class="primary">
          Open
        </button>
        {refusal.value !== "" && (
          <p class="bad" role="alert">
            {refusal.value}
          </p>
        )}
        <p class="note">
          After <code>fanfold cluster up</code>, the token is in{" "}
          <code>~/.local/state/fanfold/cluster/token</code>. After <code>fanfold login</code>, create one with{" "}
          <code>fanfold token create --role client</code>. Otherwise it is in the coordinator's{" "}
          <code>--token-file</code>, by default <code>~/.config/fanfold/token</code>. The page stores it for
          this tab only.
        </p>
      </form>
    </main>
  );
}
