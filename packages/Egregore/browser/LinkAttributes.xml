<linker>
  <!--
    Only tools and the server read these attributes. The trimmer takes them out of all assemblies. Do not add Intrinsic
    or DoesNotReturn: the interpreter reads them to decide what it inlines.
  -->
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
    <type fullname="System.CLSCompliantAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.ObsoleteAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.CodeDom.Compiler.GeneratedCodeAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Diagnostics.CodeAnalysis.AllowNullAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Diagnostics.CodeAnalysis.DynamicallyAccessedMembersAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Diagnostics.CodeAnalysis.MaybeNullWhenAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Diagnostics.CodeAnalysis.MemberNotNullAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Diagnostics.CodeAnalysis.NotNullAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Diagnostics.CodeAnalysis.NotNullIfNotNullAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Diagnostics.CodeAnalysis.NotNullWhenAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Diagnostics.CodeAnalysis.RequiresDynamicCodeAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Diagnostics.CodeAnalysis.RequiresUnreferencedCodeAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Diagnostics.CodeAnalysis.StringSyntaxAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Diagnostics.CodeAnalysis.UnconditionalSuppressMessageAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Reflection.AssemblyCompanyAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Reflection.AssemblyConfigurationAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Reflection.AssemblyCopyrightAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Reflection.AssemblyDefaultAliasAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Reflection.AssemblyFileVersionAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Reflection.AssemblyProductAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.CompilerServices.CallerArgumentExpressionAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.CompilerServices.CompilerFeatureRequiredAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.CompilerServices.CompilerGeneratedAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.CompilerServices.ExtensionAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.CompilerServices.IsUnmanagedAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.CompilerServices.RefSafetyRulesAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.CompilerServices.RequiresLocationAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.CompilerServices.ScopedRefAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.CompilerServices.SkipLocalsInitAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.CompilerServices.TypeForwardedFromAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.InteropServices.LibraryImportAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.Versioning.NonVersionableAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.Versioning.SupportedOSPlatformAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Text.Json.Serialization.JsonConverterAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Text.Json.Serialization.JsonIgnoreAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="Egregore.Modules.ServerModuleAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="Egregore.Modules.LoadOnDemandAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Diagnostics.CodeAnalysis.SetsRequiredMembersAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.CompilerServices.CompilationRelaxationsAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.CompilerServices.RequiredMemberAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
    <type fullname="System.Runtime.Versioning.TargetFrameworkAttribute">
      <attribute internal="RemoveAttributeInstances" />
    </type>
  </assembly>
</linker>
