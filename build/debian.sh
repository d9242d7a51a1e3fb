# Shared by build/wine and build/godot, which unpack packages of a newer Debian, and leave the system's own alone.
cache=${XDG_CACHE_HOME:-$HOME/.cache}/egregore
mkdir -p "$cache"

# Runs apt-get with its state and its downloads in the current folder.
apt() {
  apt-get -qq -o Dir::State="$PWD" -o Dir::State::status=/dev/null -o Dir::Cache="$PWD" -o Dir::Cache::Archives="$PWD" \
    -o Dir::Etc::SourceList="$PWD/sources.list" -o Dir::Etc::SourceParts=- -o APT::Sandbox::User=root "$@"
}

# begin_downloads RELEASE FOLDER empties the folder, and lets `apt` download from that release on the system's mirror.
begin_downloads() {
  rm -rf "$2" && mkdir -p "$2/apt/lists/partial" && cd "$2/apt"
  own=$(. /etc/os-release && echo "$VERSION_CODENAME")
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' "Release: $own" | head -n 1)
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg target=Packages] $mirror $1 main" >sources.list
  apt update
}

# Unpacks the downloads into that folder, and enters it.
unpack_downloads() {
  for package in *.deb; do dpkg -x "$package" ..; done
  cd .. && rm -r apt
}
