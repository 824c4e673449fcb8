/** An event-sourced account: decided without a broker, and run by the test driver. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { int64, json, text } from "@samsa/client";
import { type Aggregate, Builder, type Decider, test as drive, given, type TestDriver } from "../index.ts";
import { decodeCommandResponse } from "./command-response.ts";

type Command = { readonly do: "open" } | { readonly do: "withdraw" | "deposit"; readonly cents: number };
type Event = { readonly was: "opened" } | { readonly was: "withdrawn" | "deposited"; readonly cents: number };
interface Account {
  isOpen: boolean;
  cents: number;
}

/** Modifies its state in place, which must be harmless. */
const account: Decider<Command, Event, Account> = {
  initial: () => ({ isOpen: false, cents: 0 }),
  decide(command, { isOpen, cents }) {
    if (command.do === "open") return isOpen ? [] : [{ was: "opened" }];
    if (!isOpen) throw new Error("there is no such account");
    if (command.do === "deposit") return [{ was: "deposited", cents: command.cents }];
    if (command.cents > cents) throw new Error(`${command.cents} are not covered by ${cents}`);
    return [{ was: "withdrawn", cents: command.cents }];
  },
  evolve(state, event) {
    if (event.was === "opened") state.isOpen = true;
    else state.cents += event.was === "deposited" ? event.cents : -event.cents;
    return state;
  },
};

const types = { id: text, command: json<Command>(), event: json<Event>(), state: json<Account>() };

test("the test helper given(events).when(command) returns a decider's new events or throws its error", () => {
  const deposited: Event = { was: "deposited", cents: 5 };
  const rich = given(account, [{ was: "opened" }, deposited]);
  assert.deepEqual(rich.state, { isOpen: true, cents: 5 });
  assert.deepEqual(rich.when({ do: "withdraw", cents: 5 }), [{ was: "withdrawn", cents: 5 }]);
  assert.throws(() => rich.when({ do: "withdraw", cents: 6 }), /6 are not covered by 5/);
  assert.deepEqual(given(account).when({ do: "open" }), [{ was: "opened" }]);
});

interface Bank {
  readonly driver: TestDriver;
  readonly accounts: Aggregate<string, Command, Event, Account>;
  /** Sends a command and returns the response that its sender gets. */
  readonly send: (id: string, command: Command, commandId: string) => unknown;
}

function openBank(): Bank {
  const builder = new Builder();
  const accounts = builder.decider("accounts", account, types);
  accounts.states.toStream().to("states");
  // A projection: the total of all deposits, by account.
  accounts.events
    .groupByKey()
    .aggregate(
      () => 0,
      (sum, event) => sum + (event.was === "deposited" ? event.cents : 0),
      { value: int64 },
    )
    .toStream()
    .to("deposits");
  const driver = drive(builder);
  const send = (id: string, command: Command, commandId: string): unknown => {
    const headers = [
      { key: "command-id", value: commandId },
      { key: "answer-to", value: "me" },
    ];
    driver.topic("accounts-commands").send({ key: id, value: command, headers });
    const [response, ...more] = driver.read<string, Buffer>("accounts-answers");
    assert.deepEqual([response?.key, more], ["me", []]);
    const emitted = decodeCommandResponse(response?.value ?? Buffer.alloc(0));
    return "refusal" in emitted ? emitted.refusal : emitted.events.map((event) => types.event.decode(event));
  };
  return { driver, accounts, send };
}

test("event sourcing turns commands into events, states and projections, and returns the events to each command's sender", async () => {
  const { driver, accounts, send } = openBank();
  assert.deepEqual(send("alice", { do: "open" }, "1"), [{ was: "opened" }]);
  assert.deepEqual(send("alice", { do: "deposit", cents: 7 }, "2"), [{ was: "deposited", cents: 7 }]);
  assert.deepEqual(send("alice", { do: "open" }, "3"), []);
  assert.deepEqual(
    driver.read("accounts-events").map(({ key, value }) => [key, value]),
    [
      ["alice", { was: "opened" }],
      ["alice", { was: "deposited", cents: 7 }],
    ],
  );
  assert.deepEqual(
    driver.read("states").map(({ value }) => value),
    [
      { isOpen: true, cents: 0 },
      { isOpen: true, cents: 7 },
    ],
  );
  assert.deepEqual(
    driver.read("deposits").map(({ value }) => value),
    [0, 7],
  );
  assert.deepEqual(await driver.view(accounts.states.view).get("alice"), { isOpen: true, cents: 7 });
});

test("a refused event sourcing command changes nothing, and its sender gets the reason", () => {
  const { driver, send } = openBank();
  assert.equal(send("alice", { do: "deposit", cents: 7 }, "1"), "there is no such account");
  assert.deepEqual(driver.topics, ["app-accounts-answers-changelog"]);
});

test("a duplicate event sourcing command has no second effect, and gets the same response", () => {
  const { driver, send } = openBank();
  send("alice", { do: "open" }, "1");
  const deposit: Command = { do: "deposit", cents: 7 };
  const first = send("alice", deposit, "2");
  assert.equal(send("bob", deposit, "3"), "there is no such account");
  send("bob", { do: "open" }, "4");
  driver.read("accounts-events");
  assert.deepEqual(send("alice", deposit, "2"), first);
  assert.equal(send("bob", deposit, "3"), "there is no such account");
  assert.deepEqual(driver.read("accounts-events"), []);
  assert.deepEqual(send("bob", deposit, "2"), first, "a command is known by both ids");
});
