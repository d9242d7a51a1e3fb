- name: Get started
  href: docs/start/first-game.md
- name: Documentation
  href: docs/
  topicHref: docs/README.md
- name: Compare
  href: docs/comparison.md
- name: API
  href: artifacts/api/
  topicUid: Egregore
- name: Changelog
  href: CHANGELOG.md
