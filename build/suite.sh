# What ./test and ./soak share: they install, build, run steps side by side, and report in the same way.
. build/lib.sh
results="$PWD/artifacts/test-results"

begin() {
  need_sdk
  rm -rf "$results"; mkdir -p "$results"
}

# step NAME COMMAND...: runs the command and prints its duration. A failure is recorded in a file, since steps also run
# in the background.
step() {
  local name=$1 started=$SECONDS; shift
  "$@" && { say "$name: $((SECONDS - started)) s"; return 0; }
  say "$name: FAILED after $((SECONDS - started)) s"
  echo "$name" >>"$results/failed-steps"
  return 1
}

# queue COMMAND...: starts the command in the background, as soon as fewer commands run than there are cores.
queue() {
  while [ "$(jobs -pr | wc -l)" -ge "$(nproc)" ]; do wait -n; done
  "$@" &
}

# The test assemblies, by name.
declare -A assemblies
for project in tests/*/*.Tests.csproj samples/*/tests/*.csproj; do
  name=$(basename "$project" .csproj)
  assemblies[$name]="$(dirname "$project")/bin/Release/net11.0/$name.dll"
done

install_debian() {
  need_debian "$@" || return 1
  [ "${1:-}" != --full ] || build/wine
}

install_npm() {
  local folders=(web samples/VoxelArena/page tests/Egregore.Modules.Tests/{Content,Payments}/node)
  [ "${1:-}" = --full ] && folders+=(tools/bench/peers modules/Helpers/kernels{,/physics} tests/Egregore.Integration.Tests/WebRtc/node)
  build npm "${folders[@]}"
}

install_nuget() {
  dotnet tool restore >/dev/null && dotnet restore egregore.slnx -v quiet || return 1
  [ "${1:-}" != --full ] || dotnet restore tests/engines/Downloads.proj -v quiet
}

# install_all [--full]: installs what the tests need. The downloads overlap.
install_all() {
  step "Debian packages" install_debian "$@" &
  step "NuGet packages" install_nuget "$@" &
  step "npm packages" install_npm "$@" && step "pages" build web
  wait
  [ ! -e "$results/failed-steps" ]
}

compile() { env "${short_lived[@]}" dotnet build "$@" -c Release --no-restore -nologo -v quiet; }

# Building the pages of Eights and Scramble checks them, and the npm package, against the types of the rules.
build_pages() {
  compile samples/Eights --no-dependencies -p:EgregoreBuildPage=true &&
    compile samples/Scramble --no-dependencies -p:EgregoreBuildPage=true
}

# Prints the slowest classes, the failures and the counts, and exits.
finish() {
  wait
  say "total: $SECONDS s"
  exec node build/make.mjs report "$results"
}
