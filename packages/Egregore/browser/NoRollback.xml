<!-- For a game that leaves Netcode at its default: the trimmer then removes the code for rollback and replays. -->
<linker>
  <assembly fullname="Egregore.World">
    <type fullname="Egregore.World.WorldDefinition">
      <method signature="System.Boolean get_IsRollback()" body="stub" value="false" />
    </type>
  </assembly>
</linker>
