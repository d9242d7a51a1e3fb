using Egregore.Modules;

[assembly: ServerModule(typeof(Egregore.Helpers.HelpersServer))]
[assembly: ServerModule(typeof(Egregore.Cluster.ClusterServer))]
[assembly: ServerModule(typeof(Egregore.Content.Server.ContentServer))]
