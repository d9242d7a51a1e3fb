# Sourced by the scripts in the root folder. Once Node runs, toolchain.mjs checks its version and the .NET SDK.
command -v node >/dev/null || {
  echo "error: node is not on PATH; install Node 26 or later from https://nodejs.org, and run this again" >&2
  exit 1
}
