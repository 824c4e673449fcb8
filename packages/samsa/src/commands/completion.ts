/**
 * `samsa completion bash`: the shell's completion script for commands, arguments and options, generated from the
 * command definitions.
 */

import { findMostSimilarName, StartError } from "@samsa/commands/calling";
import type { Terminal } from "@samsa/commands/terminal";
import type { Command } from "commander";

interface Completed {
  readonly name: string;
  readonly description: string;
  /** Sub-commands and actions. */
  readonly words: readonly string[];
  readonly options: readonly string[];
}

const scripts = { bash, zsh, fish } as const;
const shells = Object.keys(scripts) as (keyof typeof scripts)[];

/** `program` must have all commands with their options. */
export function completion(terminal: Terminal, program: Command, shell: string | undefined): void {
  const known = shells.find((each) => each === shell);
  if (known === undefined) {
    const nearest = findMostSimilarName(shell ?? "", shells);
    const hint = nearest === undefined ? `expected one of: ${shells.join(", ")}` : `did you mean ${nearest}?`;
    throw new StartError(
      shell === undefined ? `Missing shell: ${shells.join(", ")}` : `No completion for ${shell}; ${hint}`,
    );
  }
  terminal.write(scripts[known](program.commands.map(completedOf)));
}

function completedOf(command: Command): Completed {
  const words = [
    ...command.commands.map((each) => each.name()),
    ...command.registeredArguments.flatMap(({ argChoices }) => argChoices ?? []),
  ];
  // If an option has two names, the short one is left out.
  const options = [command, ...command.commands]
    .flatMap((each) => each.options)
    .flatMap(({ hidden, short, long }) => (hidden ? [] : [short, long]))
    .filter((name): name is string => name?.startsWith("--") === true);
  return {
    name: command.name(),
    description: command.description(),
    words: [...new Set(words)],
    options: [...new Set(options)],
  };
}

function bash(commands: readonly Completed[]): string {
  const cases = commands.map(
    ({ name, words, options }) => `    ${name}) words="${[...words, ...options, "--help"].join(" ")}" ;;`,
  );
  return `# samsa completion bash > /etc/bash_completion.d/samsa, or: source <(samsa completion bash)
_samsa() {
  local current="\${COMP_WORDS[COMP_CWORD]}" words="${commands.map(({ name }) => name).join(" ")} --help --version"
  [ "$COMP_CWORD" -gt 1 ] && case "\${COMP_WORDS[1]}" in
${cases.join("\n")}
    *) words="" ;;
  esac
  COMPREPLY=($(compgen -W "$words" -- "$current"))
}
complete -o default -F _samsa samsa
`;
}

function zsh(commands: readonly Completed[]): string {
  const names = commands.map(({ name, description }) => `    '${name}:${quoted(description)}'`);
  const cases = commands.map(
    ({ name, words, options }) => `    ${name}) compadd -- ${[...words, ...options, "--help"].join(" ")} ;;`,
  );
  return `#compdef samsa
# samsa completion zsh > "\${fpath[1]}/_samsa", or: source <(samsa completion zsh)
_samsa() {
  local -a commands=(
${names.join("\n")}
  )
  if (( CURRENT == 2 )); then
    _describe command commands
    return
  fi
  case "\${words[2]}" in
${cases.join("\n")}
  esac
  _files
}
(( \${+functions[compdef]} )) && compdef _samsa samsa
`;
}

function fish(commands: readonly Completed[]): string {
  const lines = commands.flatMap(({ name, description, words, options }) => [
    `complete -c samsa -n __fish_use_subcommand -a ${name} -d '${quoted(description)}'`,
    ...(words.length === 0
      ? []
      : [`complete -c samsa -n '__fish_seen_subcommand_from ${name}' -a '${words.join(" ")}'`]),
    ...options.map((option) => `complete -c samsa -n '__fish_seen_subcommand_from ${name}' -l ${option.slice(2)}`),
  ]);
  return `# samsa completion fish > ~/.config/fish/completions/samsa.fish\n${lines.join("\n")}\n`;
}

/** Escapes a text for single quotes. */
function quoted(text: string): string {
  return text.replaceAll("'", "").replaceAll(":", "\\:");
}
