- name: Get started
  href: docs/start/first-game.md
- name: Documentation
  href: docs/
  topicHref: docs/README.md
- name: API
  href: artifacts/api/toc.yml
- name: Changelog
  href: CHANGELOG.md
