<linker>
  <!-- Only tools and the server read these attributes. The trimmer takes them out of all assemblies. -->
  <assembly fullname="*">
    <type fullname="System.Runtime.CompilerServices.NullableAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.CompilerServices.NullableContextAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.CompilerServices.NullablePublicOnlyAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.CompilerServices.IsReadOnlyAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.CompilerServices.TupleElementNamesAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.ComponentModel.EditorBrowsableAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Reflection.AssemblyMetadataAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Reflection.AssemblyDescriptionAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Reflection.AssemblyTitleAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="Egregore.Modules.ServerModuleAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="Egregore.Modules.LoadOnDemandAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
  </assembly>
</linker>
