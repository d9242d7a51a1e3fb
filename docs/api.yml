# What the makers of games and modules use. The rest of the engine is public for its own parts.
apiRules:
  - include:
      {
        uidRegex: '^Egregore\.((Modules|Photos|Physics|Server|Server\.Access|Testing|Voice|Voxels)\.)?\w+(`\d)?$',
        type: Type,
      }
  - include: { uidRegex: '^Egregore\.(Module|Motion`2|Database)\.', type: Member }
  - include: { uidRegex: ^Egregore\.Client\.Game }
  - include: { uidRegex: ^Egregore\.Client\.Core\.PlayerClient }
  - include: { uidRegex: '^Egregore\.Server\.Core\.[\w.]*Options$', type: Type }
  - exclude: { uidRegex: .*, type: Type }
