# What the makers of a game meet. The rest of the engine is public for its own parts.
apiRules:
  - include: { uidRegex: ^Egregore\.(Game|IMotion|Motion|Still|TopDown|Platform|Voxel|IBot|BotOptions|PlayerRef) }
  - include: { uidRegex: Attribute$, type: Type }
  - include: { uidRegex: ^Egregore\.Client\.Game }
  - include: { uidRegex: ^Egregore\.Wire\.PeerId }
  - include:
      {
        uidRegex: ^Egregore\.World\.(ReducerContext|ReducerCall|ReducerRejectedException|Table`2|Position|ScheduledId|Cell|DeterministicRandom),
      }
  - exclude: { uidRegex: .*, type: Type }
