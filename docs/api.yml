# What the makers of games and modules use. The rest of the engine is public for its own parts.
apiRules:
  - include: { uidRegex: '^Egregore\.(Modules\.)?\w+(`\d)?$', type: Type }
  - include: { uidRegex: ^Egregore\.Client\.Game }
  - exclude: { uidRegex: .*, type: Type }
