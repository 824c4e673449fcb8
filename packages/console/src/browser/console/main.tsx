/** The entry point of the console's page. */
import { QueryCache, QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { Router } from "wouter";
import "../look/look.css";
import { RefusedError } from "./api.ts";
import { basePath } from "./root.ts";
import { currentUserQueryKey, SignInGate } from "./sign-in/sign-in-gate.tsx";

const queries = new QueryClient({
  queryCache: new QueryCache({
    // If the session has expired, the user signs in again, and the view is kept.
    onError(error) {
      if (error instanceof RefusedError && error.code === "NOT_SIGNED_IN")
        void queries.invalidateQueries({ queryKey: currentUserQueryKey });
    },
  }),
  // The console may be on this machine, so requests must not pause while the browser is offline.
  defaultOptions: { queries: { networkMode: "always", retry: false, refetchOnWindowFocus: false, staleTime: 2000 } },
});

const root = document.getElementById("page");
if (root !== null)
  createRoot(root).render(
    <StrictMode>
      <QueryClientProvider client={queries}>
        <Router base={basePath}>
          <SignInGate />
        </Router>
      </QueryClientProvider>
    </StrictMode>,
  );
