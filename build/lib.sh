# Shared by ./test, ./soak and ./format. The build steps themselves need no bash: see make.mjs.
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SKIP_FIRST_TIME_EXPERIENCE=1

say() { printf '\033[1m%s\033[0m\n' "$*" >&2; }
die() { printf 'error: %s\n' "$*" >&2; exit 1; }

build() { node build/make.mjs "$@"; }

short_lived=($(grep -v '^#' build/short-lived.env))

need_sdk() {
  . build/need-node.sh
  build toolchain || exit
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
    [ -x /usr/sbin/mosquitto ] || missing+=(mosquitto) # The relay at which friends meet.
    # A screen and a keyboard for the desktop window.
    command -v Xvfb >/dev/null || missing+=(xvfb)
    command -v xdotool >/dev/null || missing+=(xdotool)
    # Exported clients: C and C++, and Mono with .NET Standard.
    command -v g++ >/dev/null || missing+=(g++)
    [ -e /usr/lib/mono/4.5/Facades/netstandard.dll ] || missing+=(mono-devel)
    # The proxies and the alerts of the folder deploy.
    command -v promtool >/dev/null || missing+=(prometheus)
    [ -x /usr/sbin/nginx ] || missing+=(nginx)
    command -v caddy >/dev/null || missing+=(caddy)
    # The machine of `egregore deploy`. Its sshd and systemd are installed and run only in a folder of its own.
    [ -x /usr/sbin/debootstrap ] || missing+=(debootstrap)
    command -v ssh >/dev/null || missing+=(openssh-client)
    command -v rclone >/dev/null || missing+=(rclone)
    # A game's container image.
    command -v buildah >/dev/null || missing+=(buildah)
    command -v docker-registry >/dev/null || missing+=(docker-registry)
    command -v WebKitWebDriver >/dev/null || missing+=(webkit2gtk-driver) # The engine of Safari.
    command -v tmxrasterizer >/dev/null || missing+=(tiled) # Draws and converts maps as Tiled does.
    command -v qemu-aarch64 >/dev/null || missing+=(qemu-user) # See build/arm.
    # Two NATs in network namespaces.
    [ -x /usr/sbin/nft ] || missing+=(nftables)
    [ -x /usr/sbin/ip ] || missing+=(iproute2)
    # The benchmarks that ./soak starts.
    [ -e /usr/include/openssl/evp.h ] || missing+=(libssl-dev)
    command -v redis-server >/dev/null || missing+=(redis-server)
    [ -e /usr/share/dict/american-english-large ] || missing+=(wamerican-large)
  fi
  [ ${#missing[@]} -eq 0 ] && return 0
  command -v apt-get >/dev/null || die "the tests need ${missing[*]} (Debian's package names); install them and run this again"
  local sudo=""
  [ "$(id -u)" -eq 0 ] || sudo="sudo"
  say "installing ${missing[*]}"
  $sudo apt-get update -qq
  DEBIAN_FRONTEND=noninteractive $sudo apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
}
