<!-- FieldCodec reads these records by reflection. The assembly of a game is never trimmed for a browser. -->
<linker>
  <assembly fullname="Egregore.Content">
    <type fullname="Egregore.Content.Affix" preserve="all" />
    <type fullname="Egregore.Content.Attributes" preserve="all" />
    <type fullname="Egregore.Content.Character" preserve="all" />
    <type fullname="Egregore.Content.ContentMod" preserve="all" />
    <type fullname="Egregore.Content.Dialog" preserve="all" />
    <type fullname="Egregore.Content.Item" preserve="all" />
    <type fullname="Egregore.Content.ItemStats" preserve="all" />
    <type fullname="Egregore.Content.MapLayout" preserve="all" />
    <type fullname="Egregore.Content.Quest" preserve="all" />
    <type fullname="Egregore.Content.QuestPath" preserve="all" />
    <type fullname="Egregore.Content.QuestStep" preserve="all" />
    <type fullname="Egregore.Content.Reward" preserve="all" />
  </assembly>
</linker>
