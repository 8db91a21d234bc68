/**
 * The keys, flags and environment variables that no longer exist. Whatever reads settings refuses them, also without
 * `strictConfig`: a server that ignored its members would start standalone, and one that ignored its credentials would
 * take commands from anybody.
 */

const NO_WINDOW = "delete it, since upgrades have no rollback window";

const REMEDIES: ReadonlyMap<string, string> = new Map([
  ["ROOKERY_SERVERS", "use ROOKERY_MEMBERS for a server's server.N lines, or ROOKERY_CONNECT_STRING for the shell"],
  ["takeover.login", "use takeover.credentials"],
  ["--takeover-login", "use --takeover-credentials"],
  ["ROOKERY_TAKEOVER_LOGIN", "use ROOKERY_TAKEOVER_CREDENTIALS"],
  ["--anew", "use --start-over"],
  ["rollbackWindowHours", NO_WINDOW],
  ["--rollback-window-hours", NO_WINDOW],
  ["ROOKERY_ROLLBACK_WINDOW_HOURS", NO_WINDOW],
  ["wayBackHours", NO_WINDOW],
  ["--way-back-hours", NO_WINDOW],
  ["ROOKERY_WAY_BACK_HOURS", NO_WINDOW],
]);

/** Why a name is refused, and what to do. Completes a sentence that begins with the name. Undefined for other names. */
export function removalOf(name: string): string | undefined {
  const remedy = REMEDIES.get(name);
  return remedy && `was removed: ${remedy}`;
}
