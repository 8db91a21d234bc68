/** Who is logged in, and the form for it. */
import type { LoginAnswer } from "@rookery/admin/internal/console";
import { useRef, useState } from "preact/hooks";
import { post } from "./server.ts";
import { Store, useStore } from "./store.ts";

/** It changes only by the server's answers. */
const user = new Store<string | undefined>(undefined);

export function setUser(name: string | undefined): void {
  user.set(name);
}

export function useUser(): string | undefined {
  return useStore(user);
}

let openLogin: (onEnd: (isLoggedIn: boolean) => void) => void = () => {};

/** Opens the login form. Resolves to false if the user cancels it. */
export function askForLogin(): Promise<boolean> {
  return new Promise((resolve) => openLogin(resolve));
}

/** Runs an action that needs authentication. If nobody is logged in, it asks for credentials and then goes on. */
export async function withLogin(act: () => void): Promise<void> {
  if (user.get() !== undefined || (await askForLogin())) act();
}

export function Login() {
  const name = useUser();
  const dialog = useRef<HTMLDialogElement>(null);
  const [problem, setProblem] = useState<string>();
  const [isStuck, setStuck] = useState(false);
  const onEnd = useRef<(isLoggedIn: boolean) => void>(() => {});
  openLogin = (given) => {
    onEnd.current(false);
    onEnd.current = given;
    setProblem(undefined);
    if (dialog.current?.open === false) dialog.current.showModal();
  };
  const onSubmit = async (event: SubmitEvent) => {
    event.preventDefault();
    const form = event.currentTarget as HTMLFormElement;
    const fields = new FormData(form);
    try {
      const answer = await post<LoginAnswer>("login", {
        user: fields.get("user"),
        password: fields.get("password"),
      });
      setUser(answer.user);
      form.reset();
      dialog.current?.close();
      setStuck(false);
      onEnd.current(true);
    } catch (error) {
      setProblem((error as Error).message);
    }
  };
  const leave = async () => {
    try {
      await post("logout");
      setUser(undefined);
      setStuck(false);
    } catch {
      setStuck(true);
    }
  };
  return (
    <div class="login">
      {name === undefined ? (
        <button type="button" onClick={askForLogin}>
          Log in
        </button>
      ) : (
        <>
          {isStuck && (
            <span class="broken" role="alert">
              ■ Logout failed
            </span>
          )}
          <span title="Your credentials">{name}</span>
          <button type="button" onClick={leave}>
            Log out
          </button>
        </>
      )}
      <dialog ref={dialog} aria-labelledby="login-title" onClose={() => onEnd.current(false)}>
        <form onSubmit={onSubmit}>
          <h2 id="login-title">Log in</h2>
          <p>
            Changes need a login. Enter a user and password of the scheme <code>digest</code>, or of the server's JAAS
            file. Each znode's ACL decides what that user may do.
          </p>
          <label>
            User
            <input name="user" autocomplete="username" required autofocus />
          </label>
          <label>
            Password
            <input name="password" type="password" autocomplete="current-password" />
          </label>
          {problem !== undefined && (
            <p class="broken" role="alert">
              {problem}
            </p>
          )}
          <p class="actions">
            <button type="submit" class="main">
              Log in
            </button>
            <button type="button" onClick={() => dialog.current?.close()}>
              Cancel
            </button>
          </p>
        </form>
      </dialog>
    </div>
  );
}
