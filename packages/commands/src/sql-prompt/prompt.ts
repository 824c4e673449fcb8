/** The interactive prompt: a statement may span several lines and runs when its semicolon is entered. */
import { inspect } from "node:util";
import { isUserFacingError, unwrapSuppressedError } from "../calling/start-error.ts";
import type { InteractiveTerminal } from "../terminal/terminal.ts";
import { psqlHelp } from "./backslash-commands.ts";
import { completeSqlInput, fetchCompletionNames, type SqlCompletionNames } from "./completion.ts";
import { SqlHistory, sqlHistoryPath } from "./history.ts";
import { LineEditor } from "./line-editor.ts";
import type { SqlPromptScreen } from "./screen.ts";
import type { SqlRestClient } from "./sql-service.ts";
import type { SqlSession } from "./sql-session.ts";
import type { EnteredSqlStatement } from "./statement-reader.ts";

const help = `Statements end with a semicolon and may span several lines:\n\n  SHOW STREAMS;  SHOW TABLES;  SHOW VIEWS;  SHOW TOPICS;  SHOW QUERIES;  SHOW FUNCTIONS;\n  DESCRIBE name;               columns; with EXTENDED also topic, queries and statistics\n  PRINT topic FROM BEGINNING;  the records of a topic\n  CREATE MATERIALIZED VIEW name AS SELECT …;  keeps the result up to date\n  SELECT * FROM name EMIT CHANGES LIMIT 10;\n  SET 'auto.offset.reset' = 'earliest';  queries start at the earliest row\n  RUN SCRIPT 'file.sql';       runs the statements in a file\n  SPOOL 'file.txt';            copies all output to a file, until SPOOL OFF;\n\nTab completes words and names. Ctrl-C cancels a query; exit or Ctrl-D leaves the prompt.\n`;

interface Prompt {
  readonly keyboard: InteractiveTerminal;
  readonly service: SqlRestClient;
  readonly session: SqlSession;
  readonly screen: SqlPromptScreen;
}

/** Resolves when the user exits. */
export async function runSqlPrompt({ keyboard, service, session, screen }: Prompt): Promise<void> {
  const { version, serviceId } = await service.fetchInfo();
  screen.remark(`Connected to ${service.address}, version ${version}, service ${serviceId}. Type help for help.`);
  const history = new SqlHistory(sqlHistoryPath());
  let reader = session.newSplitter();
  let names: Promise<SqlCompletionNames> | undefined;
  const editor = new LineEditor(keyboard, {
    history: history.entries,
    async complete(line) {
      names ??= fetchCompletionNames(service, session.state);
      return completeSqlInput(reader.begun + line, await names);
    },
  });
  const run = async (statement: EnteredSqlStatement) => {
    history.add(statement.text);
    try {
      await editor.whileBusy((signal) => session.run(statement, signal));
      return true;
    } catch (thrown) {
      const error = unwrapSuppressedError(thrown);
      screen.writeMessage(isUserFacingError(error) ? error.message : inspect(error));
      return false;
    }
  };
  for (let isLeaving = false; !session.hasQuit;) {
    const typed = await editor.next(
      (session.dialect.hasPsqlCommands ? (["samsa=> ", "samsa-> "] as const) : (["sql> ", "   > "] as const))[
        reader.isInside ? 1 : 0
      ],
    );
    names = undefined;
    if (typed.type === "end") {
      keyboard.screen.write("\n");
      break;
    }
    if (typed.type === "interrupt") {
      if (typed.isEmpty && !reader.isInside) {
        if (isLeaving) break;
        isLeaving = true;
        keyboard.screen.write("\n");
        screen.remark("Press Ctrl-C again to leave, or use exit or Ctrl-D.");
      }
      reader = session.newSplitter();
      continue;
    }
    isLeaving = false;
    const command = reader.isInside ? "" : typed.text.replace(/;\s*$/, "").trim().toLowerCase();
    if (command === "exit" || command === "quit" || (session.dialect.hasPsqlCommands && typed.text.trim() === "\\q"))
      break;
    if (command === "help") {
      screen.write(session.dialect.hasPsqlCommands ? psqlHelp : help);
      continue;
    }
    let hasFailed = false;
    for (const statement of reader.add(`${typed.text}\n`)) if (!hasFailed) hasFailed = !(await run(statement));
    if (!reader.isInside) reader = session.newSplitter();
  }
  editor.close();
}
