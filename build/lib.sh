# Shared by ./run, ./test and ./egregore: set-up steps, each doing nothing when its work is done already.
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SKIP_FIRST_TIME_EXPERIENCE=1

say() { printf '\033[1m%s\033[0m\n' "$*" >&2; }
die() { printf 'error: %s\n' "$*" >&2; exit 1; }

# Runtime settings for processes that live for seconds on busy cores: the compiler, MSBuild and the gate's tests. With
# .NET's defaults, they spend a third to half of their CPU time on optimizing code that is hardly used again, on garbage
# collection and on spinning. Servers and whatever measures speed must keep the defaults.
short_lived=(
  DOTNET_TieredPGO=0
  DOTNET_TC_CallCountThreshold=0x400
  DOTNET_EnableWriteXorExecute=0
  DOTNET_gcServer=0
  DOTNET_gcConcurrent=0
  DOTNET_GCgen0size=0x4000000
  DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
)

need_sdk() {
  command -v dotnet >/dev/null || die "the .NET 10 SDK is not on PATH; install it from https://dotnet.microsoft.com and run this again"
  command -v npm >/dev/null || die "Node (20 or later) with npm is not on PATH; install it from https://nodejs.org and run this again"
}

# Debian packages that only the tests need; with --full, those of ./test --full as well.
need_debian() {
  local missing=()
  command -v chromium >/dev/null || missing+=(chromium)
  command -v flatc >/dev/null || missing+=(flatbuffers-compiler)
  command -v bwrap >/dev/null || missing+=(bubblewrap)
  if [ "${1:-}" = --full ]; then
    # The database of a cluster.
    compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || missing+=(postgresql)
    # Peers that the WebRTC library is tested against.
    command -v turnserver >/dev/null || missing+=(coturn)
    command -v firefox-esr >/dev/null || missing+=(firefox-esr)
    command -v go >/dev/null || missing+=(golang-go)
    [ -d /usr/share/gocode/src/github.com/pion/webrtc ] || missing+=(golang-github-pion-webrtc.v3-dev)
    # A screen and a keyboard for the desktop window.
    command -v Xvfb >/dev/null || missing+=(xvfb)
    command -v xdotool >/dev/null || missing+=(xdotool)
    # Exported clients: C and C++, and Mono with .NET Standard.
    command -v g++ >/dev/null || missing+=(g++)
    [ -e /usr/lib/mono/4.5/Facades/netstandard.dll ] || missing+=(mono-devel)
    # The proxies of docs/guides/operations.md.
    [ -x /usr/sbin/nginx ] || missing+=(nginx)
    command -v caddy >/dev/null || missing+=(caddy)
    # A game's container image.
    command -v buildah >/dev/null || missing+=(buildah)
    command -v docker-registry >/dev/null || missing+=(docker-registry)
    command -v WebKitWebDriver >/dev/null || missing+=(webkit2gtk-driver) # The engine of Safari.
    # Two NATs in network namespaces.
    [ -x /usr/sbin/nft ] || missing+=(nftables)
    [ -x /usr/sbin/ip ] || missing+=(iproute2)
  fi
  [ ${#missing[@]} -eq 0 ] && return 0
  command -v apt-get >/dev/null || die "the tests need ${missing[*]} (Debian's package names); install them and run this again"
  local sudo=""
  [ "$(id -u)" -eq 0 ] || sudo="sudo"
  say "installing ${missing[*]}"
  $sudo apt-get update -qq
  DEBIAN_FRONTEND=noninteractive $sudo apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
}

# npm ci in folder $1, once for each lock file.
npm_install() {
  local stamp="$1/node_modules/.installed"
  [ -e "$stamp" ] && cmp -s "$stamp" "$1/package-lock.json" && return 0
  say "installing npm packages of $1"
  npm ci --prefix "$1" --no-audit --no-fund --loglevel=error >&2 || return 1
  cp "$1/package-lock.json" "$stamp"
}

# The pages: TypeScript to web/dist and web/dist-modules, skipped while no source is newer. Run it before building the
# modules' assemblies, which embed web/dist-modules.
build_web() {
  npm_install web
  if [ ! -e web/dist/egregore.js ] || [ -n "$(find web -path web/node_modules -prune -o -path 'web/dist*' -prune -o -type f -newer web/dist/egregore.js -print -quit)" ]; then
    say "building the pages"
    npm run --prefix web --silent build >&2
  fi
}

# .NET for the tab of any game, to artifacts/tab; skipped while no source is newer.
build_tab() {
  local loader=artifacts/tab/wwwroot/_framework/dotnet.js
  local projects=(src/sdk/Egregore src/hosts/Egregore.Browser src/core/Egregore.Crdt src/core/Egregore.Immunity src/core/Egregore.Mesh src/packages/Egregore/tab src/core/Egregore.Peer src/hosts/Egregore.Tab src/core/Egregore.Wire src/sdk/Egregore.Generator src/core/Egregore.World schema)
  if [ ! -e "$loader" ] || [ -n "$(find "${projects[@]}" \( -name obj -o -name bin \) -prune -o -type f -newer "$loader" -print -quit)" ]; then
    say "building .NET for the tab of any game"
    dotnet publish src/hosts/Egregore.Tab -nologo -v quiet >&2 && touch "$loader"
  fi
}

# The arena's page, to games/VoxelArena/wwwroot, with types from its rules; skipped while no source is newer.
build_arena() {
  local arena=games/VoxelArena dll=$PWD/games/VoxelArena/bin/Release/net10.0/VoxelArena.dll
  local types=$arena/obj/egregore.d.ts page=$arena/wwwroot/index.html
  npm_install $arena/page
  # Builds the rules, too.
  mkdir -p $arena/obj
  ./egregore types "$dll" --out $types.new || return 1
  cmp -s $types.new $types || cp $types.new $types
  if [ ! -e $page ] || [ -n "$(find $arena/page $types -name node_modules -prune -o -type f -newer $page -print -quit)" ]; then
    say "building the arena's page"
    npm run --prefix $arena/page --silent build >&2 || return 1
  fi
}

# .NET for the tab, trimmed to what the arena uses. Without it, or if the rules are newer, the server takes build_tab's.
build_arena_tab() {
  local arena=games/VoxelArena dll=$PWD/games/VoxelArena/bin/Release/net10.0/VoxelArena.dll
  local tab=$arena/wwwroot/_egregore engine=$PWD/src/hosts/Egregore.Tab/bin/Release/net10.0/
  local hash; hash=$(cd "$(dirname "$dll")" && sha256sum VoxelArena.dll)
  if [ "$(cat $tab/game.sha256 2>/dev/null)" != "$hash" ] || [ "$engine/Egregore.Tab.dll" -nt $tab/game.sha256 ]; then
    say "making .NET for the tab as small as the arena allows"
    rm -rf $arena/obj/tab/publish
    dotnet publish src/packages/Egregore/tab/Egregore.GameTab.csproj -c Release -nologo -v quiet -p:Game="$dll" -p:Engine="$engine" -p:ObjFolder="$PWD/$arena/obj/tab/" >&2 || return 1
    rm -rf $tab
    cp -r $arena/obj/tab/publish/wwwroot/_framework $tab
    echo "$hash" >$tab/game.sha256
  fi
}
