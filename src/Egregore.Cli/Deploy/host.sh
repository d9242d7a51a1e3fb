#!/bin/bash
# The half of `egregore deploy` that runs on the Debian machine (docs/guides/online.md):
#
#   host.sh plan|apply NAME DOMAIN [REGION]
#       prints the steps of a deploy, or runs them with the files beside this script. The domain - is the current one
#   host.sh plan-home|apply-home NAME DOMAIN REGION HOME_REGION
#       likewise in the home region, for the steps that add a region at that domain
#   host.sh key NAME
#       prints a new key for the copies of backups, and keeps nothing of it
#   host.sh copy NAME RECIPIENT
#       from now on encrypts copies for that public key too; sends a new one to the storage, and prints it
#
# It installs itself as /usr/local/bin/egregore-NAME, which the services and the operator run.
#
# The link "current" selects the version and its Caddy site, and every start of the service runs that version. A deploy
# moves the link only to a version that has already started on a copy of the data. So an interruption at any point, even
# a power cut, leaves a version that starts.
set -eu
export PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C.UTF-8
umask 022

daily_backups_max=7
other_backups_max=3
stored_copies_max=30
settle_seconds=2 # A version that exits within this time after its start has failed.
caddyfile=/etc/caddy/Caddyfile
import='import /opt/egregore-*/current/site.caddy'

fail() { echo "error: $*" >&2; exit 1; }

use_game() {
  [[ $1 =~ ^[a-z][a-z0-9]{0,21}$ ]] || fail "'$1' is not a name for a game"
  app=egregore-$1
  home=/opt/$app state=/var/lib/$app backups=/var/backups/$app
  # Only root reads it: the storage of daily backups, rclone's configuration, and the keys that copies are made for.
  copies=/etc/$app.copies
  port=$(cat "$home/port" 2>/dev/null) || true
  running=$(readlink -e "$home/current") || true
}

# The argument is how long to wait, in seconds. Games share the lock, because they share Caddy and the ports.
lock() {
  exec 9>/run/egregore-deploy.lock
  flock -w "$1" 9 || fail "another deploy, backup or restore is running on this machine; try again when it has ended"
  trap '' HUP INT
}

as_game() {
  if [ "$UID" = 0 ]; then set -- setpriv --reuid "$app" --regid "$app" --init-groups "$@"; fi
  "$@"
}

# Replaces this process with the server's command line, from the version in $release or else the current one.
run_server() {
  cd -P "${release:-$home/current}/server"
  export HOME=$state DOTNET_ROOT=${PWD%/*}/dotnet Egregore__Url=http://127.0.0.1:$port Egregore__DataFolder=$state/data
  export Egregore__HostNames__0; Egregore__HostNames__0=$(cat ../domain)
  export Egregore__UdpHost=$Egregore__HostNames__0 EGREGORE_COPY_STAMP=$state/last-copy
  while IFS= read -r line || [ -n "$line" ]; do
    if [[ $line =~ ^[A-Za-z_][A-Za-z0-9_]*= ]]; then
      export "${line%$'\r'}"
    elif [[ $line =~ ^\ *[^#[:space:]] ]]; then
      fail "/etc/$app.env: '${line%%=*}' is not NAME=VALUE, with only letters, digits and _ in the name"
    fi
  done <"/etc/$app.env"
  if [ "$UID" = 0 ]; then exec setpriv --reuid "$app" --regid "$app" --init-groups "$PWD/egregore" "$@"; fi
  exec "$PWD/egregore" "$@"
}

egregore() (run_server "$@")

# The arguments are a command that runs curl in another network namespace.
is_healthy() { "$@" curl -fs -o /dev/null --noproxy '*' -m 10 --retry 3 "http://127.0.0.1:$port/health/ready"; }

# Starts an instance of the service, which takes over from any other. If it fails, this prints its log and stops it.
start() {
  local unit=$app@${1:-$(date +%s%N)}.service since pid
  since=@$(date +%s)
  systemctl start "$unit" 2>/dev/null && pid=$(systemctl show -P MainPID "$unit") && sleep $settle_seconds &&
    [ "$(systemctl show -P MainPID "$unit")" = "$pid" ] && is_healthy nsenter --net --target "$pid" && return 0
  systemctl stop "$unit"
  systemctl reset-failed "$unit" 2>/dev/null
  journalctl --sync
  journalctl -q --no-pager -o cat -n 40 --since "$since" -u "$unit" >&2
  return 1
}

# Makes a version the current one; without an argument, none. A reload closes Caddy's WebSockets, so it needs a reason.
select_version() {
  local site
  site=$(cat "$home/current/site.caddy" 2>/dev/null) || true
  sync -f "$home"
  if [ -n "$1" ]; then ln -sfn "$1" "$home/current"; else rm -f "$home/current"; fi
  sync "$home"
  [ "$site" = "$(cat "$home/current/site.caddy" 2>/dev/null)" ] || reload_caddy
}

reload_caddy() {
  systemctl reload-or-restart caddy && return 0
  journalctl -q --no-pager -o cat -n 5 -u caddy >&2
  return 1
}

# Keeps the newest backups of a kind. The arguments are a pattern and a count.
prune_backups() { printf '%s\n' "$backups"/$1 | head -n "-$2" | as_game xargs -r -d '\n' rm -rf; }

# Copies the data into a new folder. Status 1 means that a journal was damaged already, which must not block a deploy.
copy_data() { egregore backup "$1" >/dev/null || [ $? = 1 ]; }

now() { date -u +%Y%m%dT%H%M%SZ; }

# A damaged copy stays under the name "unverified", so that it displaces no good one.
back_up() {
  as_game rm -rf "$backups/unverified"
  egregore backup "$backups/unverified" >/dev/null
  backup=$backups/$(now)-daily
  as_game mv -T "$backups/unverified" "$backup"
  prune_backups '*-daily' $daily_backups_max
  echo "$backup"
  [ -s "$copies/storage" ] || return 0
  seal "${backup##*/}"
  send_copy
}

rclone() { command rclone --config "$copies/rclone.conf" "$@"; }

# Joins an rclone location and a file's name.
within() { if [[ $1 = *[:/] ]]; then echo "$1$2"; else echo "$1/$2"; fi; }

# Prints the names of a domain's copies in an rclone location, oldest first.
list_copies() { rclone lsf --files-only --include "$2-????????T??????Z.tar.gz.age" -- "$1" | sort; }

# Encrypts a backup, with the game's settings, into a temporary file $sealed.
seal() {
  sealed=$(mktemp /var/tmp/egregore-copy.XXXXXX)
  trap 'rm -f "$sealed"' EXIT
  set -o pipefail
  as_game tar -cz --transform "s|^$1|data|;s|^$app.env\$|settings.env|" -C "$backups" "$1" -C /etc "$app.env" |
    age -R "$copies/recipients" >"$sealed"
}

# The console shows the age of this file.
stamp_copy() { as_game touch "$state/last-copy"; }

send_copy() {
  local storage domain old
  storage=$(<"$copies/storage") domain=$(<"$home/current/domain")
  rclone copyto -- "$sealed" "$(within "$storage" "$domain-$(now).tar.gz.age")" ||
    fail "the backup has not reached $storage; the reason is above"
  stamp_copy
  # The storage may forbid deletions, which protects the copies from this machine.
  for old in $(list_copies "$storage" "$domain" | head -n -$stored_copies_max); do
    rclone deletefile -- "$(within "$storage" "$old")" || break
  done
}

print_copy() {
  age -r "$1" </dev/null >/dev/null
  grep -qsxF "$1" "$copies/recipients" || echo "$1" >>"$copies/recipients"
  as_game rm -rf "$backups/outgoing"
  copy_data "$backups/outgoing" >&2
  seal outgoing
  as_game rm -rf "$backups/outgoing"
  base64 -w 65536 "$sealed" | sed 's/^/data: /'
  echo 'end of the copy'
  stamp_copy
  [ ! -s "$copies/storage" ] || send_copy
}

restore() {
  local from=$1
  [[ $from = /* ]] || from=$backups/$from
  as_game rm -rf "$state/restored"
  local summary replaced=$state/data.replaced-1
  as_game rm -rf "$replaced"
  summary=$(egregore restore "$from" --data "$state/restored" "${@:2}") || [ $? = 1 ]
  systemctl stop "$app@*"
  backup=$backups/$(now)-replaced
  # This keeps the present bans, accounts and ledger. It is refused if the present data has lost the game's key.
  egregore restore "$state/restored" --data "$state/data" || true
  if [ ! -d "$replaced" ]; then
    echo "$summary"
    as_game mv -T "$state/data" "$replaced"
    as_game mv -T "$state/restored" "$state/data"
  fi
  as_game rm -rf "$state/restored"
  as_game mv -T "$replaced" "$backup"
  # A later version would migrate the data again.
  if [[ $from =~ ^$backups/[0-9TZ]+-version-([0-9]+)/?$ ]] && [ -d "$home/versions/${BASH_REMATCH[1]}" ]; then
    select_version "$home/versions/${BASH_REMATCH[1]}" || true
  fi
  start || fail "the game does not start with this backup. To undo the restore: $app restore ${backup##*/}"
  prune_backups '*-replaced' $other_backups_max
  echo "Version $(basename "$(readlink "$home/current")") runs with the restored data. The replaced data is in $backup."
}

site() {
  cat <<END
$domain {
	reverse_proxy 127.0.0.1:$port {
		# Requests wait while one version hands the port to the next.
		lb_try_duration 10s
		# The server closes idle connections after 10 s.
		transport http {
			keepalive 5s
		}
	}
	# Otherwise Caddy logs the URL of each failed request, and that of a webhook contains its key.
	handle_errors {
		respond "The game is not running." 502
	}
}
END
}

# Finds out what the deploy has to do, and refuses a machine on which it would do harm. It changes nothing.
inspect() {
  command -v apt-get >/dev/null && [ -d /run/systemd/system ] || fail "this machine is not Debian with systemd"
  served=$(cat "$home/current/domain" 2>/dev/null) || true
  domain=$1 region=${2:-}
  [ "$domain" != - ] || domain=$served
  [ -n "$domain" ] || fail "$app is new on this machine, so it needs --domain, such as --domain play.example"
  [[ $domain =~ ^[a-z0-9][a-z0-9.-]*$ ]] || fail "'$domain' is not a domain"
  [ -z "$region" ] || [ -z "$running" ] || grep -qxF "Egregore__Regions__Name=$region" "/etc/$app.env" ||
    fail "$app runs on this machine already, and not as the region $region. A new region needs a new machine"
  [ ! -e "$upload/source" ] || [ -z "$running" ] ||
    fail "$app runs on this machine already, and --restore is for a new one. Here, use: sudo $app restore"
  # Daily backups go on to the location that a restore reads.
  if [ -s "$upload/source" ] && [ ! -e "$upload/storage" ] && [[ $(<"$upload/source") != *.age ]]; then
    cp "$upload/source" "$upload/storage"
  fi
  local needed=(caddy curl ca-certificates age)
  if [ -s "$upload/source" ] || [ -s "$upload/storage" ]; then needed+=(rclone); fi
  missing=()
  for package in "${needed[@]}"; do
    [[ $package = caddy || $package = rclone ]] && [ -x "/usr/bin/$package" ] && continue
    [ "$(dpkg-query -W -f '${db:Status-Status}' $package 2>/dev/null)" = installed ] || missing+=("$package")
  done
  version=$(($(printf '%s\n' "$home"/versions/* | sed 's|.*/||' | sort -n | tail -1 | tr -dc 0-9) + 1))
  for candidate in $(seq 5170 10 5990); do
    [ -z "$port" ] || break
    grep -qsx "$candidate" /opt/egregore-*/port ||
      [ -n "$(ss -Hlntu "sport >= :$candidate and sport <= :$((candidate + 3))")" ] || port=$candidate
  done
  [ -n "$port" ] || fail "no port from 5170 to 5990 is free"
  udp=$port:$((port + 3))/udp

  local others problem
  others=$(ss -Hlntp 'sport = :80 or sport = :443' | grep -v "pid=$(systemctl show -P MainPID caddy)," |
    grep -oP '\(\("\K[^"]+' | sort -u | xargs)
  [ -z "$others" ] || fail "Caddy's service needs the ports 80 and 443, but $others listens there. Stop it, or use" \
    "your own proxy (see the guide \"Run in production\")"
  if [ "$domain" != "$served" ] && [ -x /usr/bin/caddy ]; then
    for other in /opt/egregore-*/current/domain; do
      ! grep -qsxF "$domain" "$other" || fail "$domain belongs to another game on this machine. To replace that game," \
        "add --name $(cut -d/ -f3 <<<"${other/egregore-/}")"
    done
    problem=$({ echo "import $caddyfile"; site; } | caddy adapt --adapter caddyfile --config /dev/stdin 2>&1) ||
      fail "$caddyfile must be valid, have braces around each site, and not yet serve $domain: ${problem##*$'\n'}"
  fi
  if [ -e "$state/data/world.db" ]; then
    local needed_mib=$(($(du -sm "$state/data" 2>/dev/null | cut -f1) * 2 + 300))
    [ "$(df -m --output=avail "$state" | tail -1)" -gt $needed_mib ] ||
      fail "a deploy needs $needed_mib MiB of free space in $state, for the version and copies of the data"
  fi
}

# The plan and the deploy come from this one list.
steps() {
  [ ${#missing[@]} = 0 ] || step install_packages "install Debian's packages ${missing[*]}"
  [ -n "$running" ] || step create_user "create the user $app, with data in $state and settings in /etc/$app.env"
  [ -z "$region" ] || step join_home "make it the region $region, with the home region's key in /etc/$app.env"
  step install_version "install version $version in $home, its service, daily backups and the command $app"
  [ ! -e "$upload/source" ] || step unpack_copy "restore the data and the settings from the backup's copy"
  step try_version "try it on a copy of the data, without network"
  if ufw status 2>/dev/null | grep -q 'Status: active' && ! ufw status | grep -q "^$udp "; then
    step open_ports "open 80/tcp, 443/tcp and $udp in ufw"
  fi
  grep -qsxF "$import" $caddyfile || step import_sites "add the line '$import' to $caddyfile"
  if [ -z "$running" ]; then
    step switch "start it at https://$domain, and reload Caddy, which closes the WebSockets of other sites"
  else
    step back_up_version "back up the data, which version $version migrates if its tables have changed"
    if [ "$domain" = "$served" ]; then
      step switch "replace version ${running##*/} at https://$domain; running matches finish on it"
    else
      step switch "replace version ${running##*/}, and MOVE the game from $served to $domain, which disconnects players"
    fi
    step prune_versions "delete versions that neither run nor belong to a backup"
  fi
  if [ -s "$upload/storage" ]; then
    step use_storage "send daily backups, encrypted, to $(<"$upload/storage"), with your settings of that remote"
  elif [ -e "$upload/storage" ]; then
    step use_storage "keep daily backups only on this machine"
  fi
}

step() {
  echo "  - $2"
  [[ $mode = plan* ]] || "$1"
}

install_packages() {
  local apt=(apt-get -qq -o DPkg::Lock::Timeout=300 -o DPkg::Options::=--force-confold) output
  "${apt[@]}" update || true
  output=$(DEBIAN_FRONTEND=noninteractive "${apt[@]}" install --no-install-recommends "${missing[@]}" 2>&1 9>&-) ||
    fail "apt-get failed (the machine needs Debian 12 or later): $(tail <<<"$output")"
}

create_user() {
  id "$app" &>/dev/null || useradd --system --user-group --home-dir "$state" --shell /usr/sbin/nologin "$app"
  install -d -m 700 -o "$app" -g "$app" "$state" "$backups"
  as_game mkdir -p -m 700 "$state/data"
  [ -e "/etc/$app.env" ] || install -m 640 -g "$app" /dev/stdin "/etc/$app.env" <<END
# Settings and secrets, one NAME=VALUE on each line, without quotes. To apply them: sudo $app restart
# Egregore__SessionsMax=2000
END
}

# Writes standard input to a file with a mode, so that a power cut leaves either the old or the new file.
write() { install -D -m "$1" /dev/stdin "$2.new" && sync "$2.new" && mv "$2.new" "$2"; }

# Replaces the settings that match a pattern with standard input.
change_settings() {
  local settings
  settings=$(grep -vE "$1" "/etc/$app.env"; cat)
  install -m 640 -g "$app" /dev/stdin "/etc/$app.env.new" <<<"$settings"
  sync "/etc/$app.env.new"
  mv "/etc/$app.env.new" "/etc/$app.env"
}

use_storage() {
  if [ -s "$upload/storage" ]; then write 600 "$copies/rclone.conf" <"$upload/rclone.conf"; fi
  write 600 "$copies/storage" <"$upload/storage"
}

unpack_copy() {
  local source unpacked=$state/unpacked
  source=$(<"$upload/source")
  if [ -n "$source" ]; then
    if [[ $source != *.age ]]; then
      local newest
      newest=$(copies=$upload list_copies "$source" "$domain" | tail -1)
      [ -n "$newest" ] || fail "$source has no copy of $domain. For another domain's, name its file"
      source=$(within "$source" "$newest")
    fi
    echo "    $source"
    copies=$upload rclone copyto -- "$source" "$upload/copy.age"
  fi
  as_game rm -rf "$unpacked"
  as_game mkdir -m 700 "$unpacked"
  (set -o pipefail && age -d -i "$upload/backups.key" "$upload/copy.age" | as_game tar -xz -C "$unpacked") ||
    fail "the copy is damaged, or was made for another key"
  # A failed first deploy may have left data behind.
  as_game rmdir "$state/data" 2>/dev/null || as_game mv -T "$state/data" "$backups/$(now)-replaced"
  as_game cat "$unpacked/settings.env" | change_settings ''
  release=$new egregore restore "$unpacked/data" --data "$state/data" || [ $? = 1 ]
  as_game rm -rf "$unpacked"
}

join_home() { change_settings '^Egregore__Regions__' <"$upload/region.env"; }

# In the home region: prints its list of regions, with the new one.
list_regions() {
  local listed
  listed=$(sed -n 's/\r$//; s/^Egregore__Regions__List__[0-9]*=//p' "/etc/$app.env")
  echo "${listed:-$home_region=https://$served}" | grep -v "^$region=" || true
  echo "$region=https://$domain"
}

inspect_home() {
  domain=$1 region=$2 home_region=$3
  [ -n "$running" ] || fail "$app does not run on this machine. Deploy it here first"
  ! grep -q '^Egregore__Regions__Home=' "/etc/$app.env" || fail "this machine is not the game's home region"
  served=$(cat "$home/current/domain")
  regions=$(list_regions)
  [[ $(head -1 <<<"$regions") = *=https://$served && $domain != "$served" ]] ||
    fail "the new region needs another name and another domain than the home region"
  key=$(egregore region-key 2>/dev/null) || fail "the version on this machine has no regions. Deploy the game here first"
}

announce_region() {
  local before
  before=$(grep '^Egregore__Regions__List__' "/etc/$app.env") || true
  awk '{ print "Egregore__Regions__List__" NR - 1 "=" $0 }' <<<"$regions" | change_settings '^Egregore__Regions__List__'
  start && return 0
  printf %s "$before" | change_settings '^Egregore__Regions__List__'
  is_healthy || start || true
  fail "the home region does not start with the new list; its log is above. Correct that, and repeat the deploy"
}

add_region() {
  inspect_home "$@"
  [ "$mode" != plan-home ] || echo "facts: $served $key"
  step announce_region "list the regions $(cut -d= -f1 <<<"$regions" | xargs), and restart; running matches go on"
}

install_version() {
  local runtime units=/etc/systemd/system
  runtime=$home/dotnet/$(cat "$upload/runtime")
  write 644 "$home/port" <<<"$port"
  if [ ! -d "$runtime" ]; then
    mkdir -p "$home/dotnet"
    rm -rf "$home/dotnet/part"
    cp -r --no-preserve=mode "$upload/dotnet" "$home/dotnet/part"
    sync -f "$home"
    mv "$home/dotnet/part" "$runtime"
  fi
  # Caddy reads the site. Only the game reads its files, which may have secrets.
  mkdir -p "$new"
  install -d -m 750 -g "$app" "$new/server"
  cp -r --no-preserve=mode --preserve=timestamps "$upload"/server/. "$new/server"
  install "$runtime/egregore" "$new/server"
  ln -s "$runtime" "$new/dotnet"
  echo "$domain" >"$new/domain"
  site >"$new/site.caddy"

  install -d -m 700 "$copies"
  write 755 "/usr/local/bin/$app" <"$0"
  write 644 "$units/$app@.service" <<END
# A template, because two versions run during a deploy. Each deploy overwrites this file: use systemctl edit.
[Unit]
Description=$app
Wants=network-online.target
After=network-online.target
StartLimitIntervalSec=0

[Service]
Type=notify
User=$app
ExecStart=/usr/local/bin/$app serve --take-over
SyslogIdentifier=$app
TimeoutStartSec=600
Restart=on-failure
RestartSec=$((settle_seconds + 1))
LimitNOFILE=65536
UMask=0077
NoNewPrivileges=yes
PrivateTmp=yes
ProtectHome=yes
ProtectSystem=strict
ReadWritePaths=$state

[Install]
WantedBy=multi-user.target
END
  write 644 "$units/$app@boot.service.d/deployed.conf" <<END
[Unit]
ConditionPathExists=$home/current
END
  write 644 "$units/$app@trial.service.d/trial.conf" <<END
# The trial sees a copy in place of the data, and has no network, so it sends no webhook or payment a second time.
[Service]
Environment=release=$new
BindPaths=$state/trial:$state/data
PrivateNetwork=yes
Restart=no
END
  write 644 "$units/$app-backup.service" <<END
[Unit]
ConditionPathExists=$home/current

[Service]
Type=oneshot
ExecStart=/usr/local/bin/$app backup
Nice=10
END
  write 644 "$units/$app-backup.timer" <<END
[Timer]
OnCalendar=04:00
RandomizedDelaySec=1h
Persistent=yes

[Install]
WantedBy=timers.target
END
  systemctl daemon-reload
  systemctl -q enable "$app@boot.service"
  systemctl -q enable --now "$app-backup.timer"
}

end_trial() {
  systemctl stop "$app@trial.service" 2>/dev/null || true
  [ ! -d "$state" ] || as_game rm -rf "$state/trial"
}

try_version() {
  end_trial
  if [ -e "$state/data/world.db" ]; then
    release=${running:-$new} copy_data "$state/trial"
    release=$new egregore migrate --dry-run --data "$state/trial" | sed 's/ Nothing was changed.$//; s/^/    /'
  else
    as_game mkdir -m 700 "$state/trial"
  fi
  start trial || fail "version $version does not start; its log is above"
  end_trial
}

open_ports() { for rule in 80/tcp 443/tcp "$udp"; do ufw allow "$rule" >/dev/null; done; }

import_sites() {
  printf '\n# The games that `egregore deploy` has installed.\n%s\n' "$import" >>$caddyfile
  [ -z "$running" ] || reload_caddy
}

back_up_version() {
  backup=$(now)-version-${running##*/}
  copy_data "$backups/$backup"
  prune_backups '*-version-*' $other_backups_max
}

switch() {
  systemctl -q enable --now caddy
  select_version "$new" || fail "Caddy has refused its configuration; its log is above"
  start || fail "version $version has failed to take over; its log is above"
  trap - EXIT
}

prune_versions() {
  for old in "$home"/versions/*; do
    [ "$old" = "$new" ] || compgen -G "$backups/*-version-${old##*/}" >/dev/null ||
      [ -n "$(find /proc/[0-9]*/exe -lname "$old/*" 2>/dev/null)" ] || rm -rf "$old"
  done
  for old in "$home"/dotnet/*; do
    readlink "$home"/versions/*/dotnet | grep -qxF "$old" || rm -rf "$old"
  done
}

# Runs when a deploy fails. A drain cannot be undone, so a second process of the old version may have to take over.
roll_back() {
  set +e
  end_trial
  if [ "$(readlink "$home/current")" = "$new" ]; then
    select_version "$running"
    if [ -n "$running" ] && ! is_healthy && ! start; then
      # systemd keeps trying the version that can read the data.
      egregore migrate --dry-run >/dev/null || select_version "$new"
      systemctl start --no-block "$app@$(date +%s%N).service"
      [ "$(readlink "$home/current")" != "$new" ] || fail "version $version has migrated the data, so the previous" \
        "one cannot start. Deploy a fix, or go back with: sudo $app restore $backup"
      echo "error: version ${running##*/} does not start either; systemd keeps trying" >&2
    fi
  fi
  rm -rf "$new"
  [ -z "$running" ] || echo "Version ${running##*/} is still the current version." >&2
  exit 1
}

# Standard input has the password for sudo. Status 77 asks the other half for it.
deploy() {
  if [ "$UID" != 0 ]; then
    command -v sudo >/dev/null || fail "$(id -un) is not root, and the machine has no sudo; deploy as root"
    password=$(cat)
    [ -n "$password" ] || sudo -n true 2>/dev/null || exit 77
    exec sudo -S -p '' bash "$0" "$@" <<<"$password"
  fi
  exec </dev/null
  mode=$1 upload=$(dirname "$0")
  if [[ $mode = apply* ]]; then lock 0; fi
  use_game "$2"
  case $mode in
    *-home) add_region "${@:3}"; return ;;
    key) set -o pipefail; age-keygen 2>/dev/null | sed 's/^/key: /'; return ;;
    copy) lock 3600; print_copy "$3"; return ;;
  esac
  inspect "${@:3}"
  new=$home/versions/$version
  if [ "$mode" = plan ]; then
    local storage=unknown
    if [ -e "$copies/storage" ] || [ -e "$upload/storage" ]; then storage=chosen; fi
    echo "facts: $(dpkg --print-architecture) $domain $port $storage $(ls "$home/dotnet" 2>/dev/null | xargs)"
  else
    # tee outlives a lost connection, so the deploy goes on to its end.
    exec > >(tee -p "/var/log/$app-deploy.log" 9>&-) 2>&1
    trap roll_back EXIT
  fi
  steps
  [ "$mode" = plan ] || echo "Version $version is running."
}

operate() {
  use_game "${0##*/egregore-}"
  [ "$UID" = 0 ] || [ "${1:-}" = serve ] || fail "run this as root: sudo $app $*"
  case $#:${1:-} in
    0: | 1:--help | 1:restore)
      cat <<END
$app console                  print the console's address, with its key
$app restart                  apply /etc/$app.env without ending a match
$app backup                   make a daily backup now, and send it to its storage
$app restore BACKUP [OPTIONS] replace the data with a backup, and keep the replaced data
$app COMMAND                  run a command of egregore, such as status

Backups in $backups:
$(ls "$backups")
END
      ;;
    1:console)
      key=$(as_game cat "$state/data/operator.key" 2>/dev/null) || true
      echo "https://$(cat "$home/current/domain")/console${key:+#key=$key}"
      ;;
    1:restart) lock 0; start || fail "the restart has failed; its log is above. Correct /etc/$app.env, and repeat it" ;;
    1:backup) lock 3600; back_up ;;
    *:restore) lock 0; restore "${@:2}" ;;
    *) run_server "$@" ;;
  esac
}

if [ "${0##*/}" = host.sh ]; then deploy "$@"; else operate "$@"; fi
