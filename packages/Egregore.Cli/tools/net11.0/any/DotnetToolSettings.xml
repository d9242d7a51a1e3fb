<DotNetCliTool Version="1">
  <Commands>
    <Command Name="egregore" EntryPoint="Egregore.GlobalTool.dll" Runner="dotnet" />
  </Commands>
</DotNetCliTool>
