/**
 * Writes the text of shell scripts that take the place of `deno` and `node`.
 * Gyre loads its own code into a node, to measure memory or to record stacks.
 * Without these wrappers, the runtime's permissions would block that code.
 */
import { quotedForSh } from "../../util/shell.ts";

/** The paths and the variable that a preloaded script needs. */
export interface Access {
  read: string;
  write?: string;
  env?: string;
}

/** Deno's permissions, with the letters of their short flags. */
const PERMISSIONS = [["read", "R"], ["write", "W"], ["env", "E"]] as const;

/**
 * Returns a script that starts Deno with further permissions: `--allow-sys`,
 * and those for `access`. Deno joins the lists of repeated `--allow-read`
 * flags, so a further flag is harmless unless the node already has the
 * unrestricted permission. Deno 2.7 refuses a second `--allow-sys`. In doubt,
 * the script adds less: then the node runs without a probe.
 */
export function denoWrapper(deno: string, access: Access): string {
  const flag = (name: keyof Access) =>
    quotedForSh(permissionFlag(name, access) ?? "");
  return `#!/bin/sh
sys=--allow-sys read=${flag("read")} write=${flag("write")} env=${flag("env")}
# The new flags go before the argument with this number.
at=
i=0 previous=
for word; do
  i=$((i + 1))
  case $previous in
    -c | --config | -L | --log-level | --import-map | --preload | --import | --require)
      previous=
      continue ;;
  esac
  previous=$word
  case $word in
    # Deno refuses other permissions beside these, or lets them replace those of the set.
    --allow-all | --permission-set*) at=; break ;;
    --allow-read) read= ;;
    --allow-write) write= ;;
    --allow-env) env= ;;
    --allow-sys | --allow-sys=*) sys= ;;
    --*) ;;
    -*)
      # Short flags may be joined, as in -qA or -RW=path. Only the last one has the list.
      case \${word%%=*} in *[AP]*) at=; break ;; esac
      case \${word%%=*} in *S*) sys= ;; esac
      case \${word%%?=*} in *W*) write= ;; esac
      case \${word%%?=*} in *E*) env= ;; esac
      case \${word%%?=*} in *R*) read= ;; esac ;;
    # The arguments after the script are its own.
    *.js | *.[cm]js | *.ts | *.[cm]ts | *.[jt]sx) at=\${at:-$i}; break ;;
    run) at=\${at:-$((i + 1))} ;;
    # Another command, such as "deno task", has no such flags.
    *) [ "$at" ] || break ;;
  esac
done
i=0
for word; do
  i=$((i + 1))
  shift
  [ $i = "$at" ] && set -- "$@" $sys \${read:+"$read"} \${write:+"$write"} \${env:+"$env"}
  set -- "$@" "$word"
done
exec ${quotedForSh(deno)} "$@"
`;
}

/**
 * Returns a script that starts Node.js. With its permission model, Node.js would fail to
 * load the probe, so the script then removes the probe's option from `NODE_OPTIONS`.
 */
export function nodeWrapper(node: string, option: string): string {
  return `#!/bin/sh
without() { case $1 in *"$2"*) rest=\${1%%"$2"*}\${1#*"$2"} ;; *) rest=$1 ;; esac; }
case " $* $NODE_OPTIONS " in
  *" --permission "* | *" --experimental-permission "*)
    without "$NODE_OPTIONS" ${quotedForSh(option)}
    NODE_OPTIONS=$rest ;;
esac
# A version manager's shim may search the PATH for "node", and must not find this script again.
without "$PATH" "\${0%/*}:"
PATH=$rest
exec ${quotedForSh(node)} "$@"
`;
}

/**
 * Adds permissions to Deno's arguments, for Windows, which can't run the script
 * of {@linkcode denoWrapper}. Permissions that the arguments already set stay
 * as they are.
 */
export function withPermissions(
  args: readonly string[],
  access: Access,
): readonly string[] {
  const [command, ...rest] = args;
  const has = (flag: RegExp) => rest.some((arg) => flag.test(arg));
  if (command !== "run" || has(/^(--allow-all|--permission-set|-\w*[AP])/)) {
    return args;
  }
  const added = PERMISSIONS
    .filter(([name, letter]) =>
      !has(RegExp(`^(--allow-${name}|-\\w*${letter}\\w*)$`))
    )
    .flatMap(([name]) => permissionFlag(name, access) ?? []);
  const sys = has(/^(--allow-sys|-\w*S)/) ? [] : ["--allow-sys"];
  return [command, ...sys, ...added, ...rest];
}

/**
 * Returns the flag that grants one kind of access. A path with a comma gets none,
 * as Deno would split it into a list.
 */
function permissionFlag(
  name: keyof Access,
  access: Access,
): string | undefined {
  const value = access[name];
  return value === undefined || value.includes(",")
    ? undefined
    : `--allow-${name}=${value}`;
}
