/** Shows the login page, or the console once the user has signed in. */
import { useQuery } from "@tanstack/react-query";
import { fetchCurrentUser } from "../api.ts";
import { App } from "../app.tsx";
import { SignInPage } from "./sign-in-page.tsx";

export const currentUserQueryKey = ["visitor"];
/** An open page keeps its session alive, and notices when it has expired. */
const refreshMs = 60_000;

export function SignInGate() {
  const { data: user, isPending } = useQuery({
    queryKey: currentUserQueryKey,
    queryFn: fetchCurrentUser,
    refetchInterval: ({ state }) => (state.data?.signsIn === true ? refreshMs : false),
  });
  if (isPending) return null;
  if (user?.signsIn === true && user.name === null)
    return <SignInPage refusal={user.refusal} clusters={user.clusters} />;
  return <App userName={user?.name ?? null} clusters={user?.clusters ?? null} />;
}
