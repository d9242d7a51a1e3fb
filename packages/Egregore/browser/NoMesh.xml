<!-- For a game whose players never link: the trimmer then removes the mesh, and the checks of peers' inputs. -->
<linker>
  <assembly fullname="Egregore.World">
    <type fullname="Egregore.World.WorldDefinition">
      <method signature="System.Boolean get_UsesMesh()" body="stub" value="false" />
    </type>
  </assembly>
</linker>
