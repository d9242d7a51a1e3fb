<DotNetCliTool Version="1">
  <Commands>
    <Command Name="egregore" EntryPoint="Egregore.Tool.dll" Runner="dotnet" />
  </Commands>
</DotNetCliTool>
