# What the makers of games and modules use. The rest of the engine is public for its own parts.
apiRules:
  - include:
      {
        uidRegex: '^Egregore\.((Client|Modules|Photos|Physics|Server|Server\.Access|Testing|Voice|Voxels)\.)?\w+(`\d)?$',
        type: Type,
      }
  - include: { uidRegex: '^Egregore\.(Module|Motion`2|Database)\.', type: Member }
  - exclude: { uidRegex: .*, type: Type }
