# A page's `keywords` are what readers search for, where the page says it in other words.
- name: Overview
  href: README.md
- name: Tutorials
  items:
    - name: Your first game
      href: tutorials/first-game.md
    - name: A turn-based game
      href: tutorials/turn-based.md
    - name: An action game
      href: tutorials/action.md
    - name: A rollback game
      href: tutorials/rollback.md
- name: Guides
  href: guides/README.md
  items:
    - name: Write the game
      items:
        - name: Write the rules
          href: guides/game.md
          keywords: turn timer, countdown, cooldown, RPC, random, dice, shuffle
        - name: Model your data
          href: guides/types.md
          keywords: list, array, dictionary, enum, JSON, config
        - name: Run a game loop
          href: guides/game-loop.md
          keywords: enemy, monster, spawn, bullet, projectile, power-up, tick, update
        - name: Hide information
          href: guides/hidden-information.md
          keywords: secret, private, card, hand, fog of war
        - name: Save player progress and leaderboards
          href: guides/shared-tables.md
          keywords: leaderboard, high score, ranking, inventory, currency, XP, persistence, profile
        - name: Save and load rooms
          href: guides/saves.md
          keywords: save game, load game, checkpoint
        - name: Call other services, and keep secrets
          href: guides/server-side.md
          keywords: HTTP, REST, API, webhook, secret key
        - name: Structure a larger game
          href: guides/structure.md
        - name: Edit and debug a running game
          href: guides/edit-loop.md
          keywords: hot reload, debugger, breakpoint, reset database, wipe, clear data
        - name: Test a game
          href: guides/testing.md
          keywords: unit test, load test, stress test
    - name: Make it move
      items:
        - name: Make an action game
          href: guides/action-games.md
          keywords: shoot, hit, damage, health, respawn, wall, collision, teleport
        - name: Control rows with inputs
          href: guides/controlled-rows.md
          keywords: custom movement, input, vehicle, car, dash
        - name: Choose your netcode
          href: guides/netcode.md
          keywords: rollback, replication, replay, desync, determinism, AOT
        - name: Add physics
          href: guides/physics.md
          keywords: rigid body, collision, gravity, joint
        - name: Use a Tiled map
          href: guides/tiled.md
        - name: Make a 3D game
          href: guides/3d.md
          keywords: three.js, character controller, jump, first person
        - name: Make a level in Blender
          href: guides/levels.md
        - name: Build a large world
          href: guides/large-worlds.md
          keywords: MMO, interest management, area of interest, pathfinding, camera
        - name: Split a world into zones
          href: guides/zones.md
        - name: Fix lag and wasted bandwidth
          href: guides/network.md
          keywords: latency, ping, packet loss, jitter, bandwidth, profiler
    - name: Bring players together
      items:
        - name: Run a room
          href: guides/rooms.md
          keywords: >-
            lobby, invite friend, private room, room code, reconnect, rejoin, what happens when a player disconnects,
            kick, spectator, game over screen, rematch
        - name: Set up matchmaking
          href: guides/matchmaking.md
          keywords: queue, ranked, Elo, MMR, rating, party, team
        - name: Add local players and TVs
          href: guides/seats.md
          keywords: couch co-op, local multiplayer, split screen, gamepad, controller
        - name: Add bots
          href: guides/bots.md
          keywords: AI, computer opponent, play against bots, single player
        - name: Add accounts
          href: guides/accounts.md
          keywords: login, sign in, authentication, OAuth, passkey, user
        - name: Add voice chat
          href: guides/voice.md
          keywords: microphone, proximity chat
        - name: Moderate names, chat and content
          href: guides/moderation.md
          keywords: profanity, swear, word filter, report
        - name: Play without a server
          href: guides/hosts.md
          keywords: offline, single player, peer to peer, P2P, host migration, listen server
    - name: Write a client
      items:
        - name: Write a web page
          href: guides/client.md
          keywords: JavaScript, TypeScript, render, canvas, sound, audio, text chat
        - name: Give your game its look
          href: guides/look.md
          keywords: menu, title screen, UI, theme, chat box, touch controls, phone, mobile
        - name: Use React and Vite
          href: guides/react.md
        - name: Use Blazor
          href: guides/blazor.md
        - name: Publish on Discord, portals and app stores
          href: guides/portals.md
          keywords: PWA, mobile app, Android, iOS, itch.io, Poki
        - name: Write a C# client
          href: guides/csharp-client.md
        - name: Use Unity
          href: guides/unity.md
        - name: Use Godot 4
          href: guides/godot.md
        - name: Use Godot with C#
          href: guides/godot-csharp.md
        - name: Export a client for C
          href: guides/engines.md
    - name: Add modules
      items:
        - name: Add NPCs
          href: guides/npcs.md
        - name: Let players talk to NPCs
          href: guides/dialogs.md
        - name: Let players make content
          href: guides/content.md
        - name: Write a generator or validator
          href: guides/content-kernels.md
        - name: Sell things
          href: guides/payments.md
          keywords: shop, store, in-app purchase, monetization
        - name: Take real money
          href: guides/real-money.md
        - name: Write a module
          href: guides/write-a-module.md
    - name: Compute on helpers
      items:
        - name: Compute tasks on helpers
          href: guides/tasks.md
        - name: Let players help the server
          href: guides/players-help.md
        - name: Lend a machine
          href: guides/lend.md
        - name: Let players take photos
          href: guides/photo.md
        - name: Write a kernel
          href: guides/kernels.md
    - name: Host the game
      items:
        - name: 'Hosting: go online in five minutes'
          href: guides/online.md
          keywords: deploy, VPS, HTTPS, domain, cloud
        - name: Run a server by hand
          href: guides/server.md
          keywords: LAN, port, settings
        - name: Run in production
          href: guides/operations.md
          keywords: nginx, certificate, backup, metrics, firewall
        - name: Deploy a new version
          href: guides/deploys.md
          keywords: update, downtime, rolling restart
        - name: Change a game that has data
          href: guides/migrations.md
          keywords: schema, add column, add field, rename
        - name: Run a live game from the console
          href: guides/console.md
          keywords: admin, dashboard, ban, moderator
        - name: Host a game in ASP.NET Core
          href: guides/aspnet.md
        - name: Add a region
          href: guides/regions.md
        - name: Run a cluster
          href: guides/cluster.md
          keywords: scale, Kubernetes, PostgreSQL, failover
- name: Concepts
  href: concepts/README.md
  items:
    - name: Tables and transactions
      href: concepts/world.md
    - name: The life of a room
      href: concepts/rooms.md
      keywords: lifecycle, hooks, OnRoomEnd, sleep, expire, timers
    - name: Authoritative movement
      href: concepts/movement.md
    - name: One timeline
      href: concepts/timeline.md
    - name: Rollback with a referee
      href: concepts/rollback.md
    - name: The mesh
      href: concepts/mesh.md
    - name: The immune system
      href: concepts/immunity.md
    - name: Distributed work
      href: concepts/work.md
    - name: The physics cascade
      href: concepts/cascade.md
    - name: Sharing player-made content
      href: concepts/sharing.md
    - name: The ledger
      href: concepts/ledger.md
- name: Reference
  href: reference/README.md
  items:
    - name: By feature
      items:
        - name: Game rules
          href: reference/rules.md
        - name: Build errors
          href: reference/diagnostics.md
        - name: Movement and netcode
          href: reference/netcode.md
        - name: Physics, maps and levels
          href: reference/physics.md
        - name: Rooms and players
          href: reference/rooms.md
        - name: Clients
          href: reference/client.md
        - name: Player-made content
          href: reference/content.md
        - name: Helpers and kernels
          href: reference/helpers.md
        - name: NPCs, photos and payments
          href: reference/modules.md
        - name: The server
          href: reference/server.md
    - name: The whole engine
      items:
        - name: Commands
          href: reference/commands.md
        - name: Options
          href: reference/options.md
        - name: Packages, and what is stable
          href: reference/stability.md
        - name: Glossary
          href: glossary.md
        - name: All measurements
          href: reference/benchmarks.md
        - name: Threat model
          href: threat-model.md
    - name: Formats
      items:
        - name: The server's protocol
          href: reference/server-protocol.md
        - name: The wire format
          href: reference/wire.md
        - name: The journal
          href: reference/journal.md
- name: Troubleshooting
  href: troubleshooting.md
- name: Is it right for you?
  items:
    - name: Compare with other engines
      href: comparison.md
    - name: Benchmarks
      href: benchmarks.md
    - name: Limits
      href: limits.md
    - name: Roadmap
      href: ../ROADMAP.md
- name: Work on the engine
  items:
    - name: Contributing
      href: ../CONTRIBUTING.md
    - name: Architecture
      href: architecture.md
    - name: Internals
      items:
        - name: The client core
          href: internals/client-core.md
        - name: Browser code
          href: internals/web.md
        - name: .NET in the browser
          href: internals/browser.md
        - name: The client on .NET Standard
          href: internals/netstandard.md
        - name: Rooms that players host
          href: internals/hosts.md
        - name: WebRTC
          href: internals/webrtc.md
        - name: WebAssembly
          href: internals/wasm.md
        - name: The simulator
          href: internals/simulator.md
        - name: Measuring cheats
          href: internals/cheats.md
    - name: Decision records
      href: decisions/README.md
