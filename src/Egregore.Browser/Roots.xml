<!-- The server's copy of this assembly is native, so it cannot replace this one. BrowserCheck allows these types. -->
<linker>
  <assembly fullname="System.Security.Cryptography">
    <type fullname="System.Security.Cryptography.SHA*" />
    <type fullname="System.Security.Cryptography.HMACSHA*" />
    <type fullname="System.Security.Cryptography.HashAlgorithm*" />
    <type fullname="System.Security.Cryptography.IncrementalHash" />
    <type fullname="System.Security.Cryptography.RandomNumberGenerator" />
    <!-- For the server's core, when a player hosts a room. -->
    <type fullname="System.Security.Cryptography.CryptographicOperations" />
  </assembly>
</linker>
