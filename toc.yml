- name: Your first game
  href: docs/start/first-game.md
- name: Write a game
  href: docs/guides/game.md
- name: A game's page
  href: docs/guides/client.md
- name: API
  href: artifacts/api/toc.yml
- name: Run a server
  href: docs/guides/server.md
- name: A server on the internet
  href: docs/guides/operations.md
- name: Architecture
  href: docs/architecture.md
