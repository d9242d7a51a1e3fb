using static Egregore.Cli.Export.SourceText;

namespace Egregore.Cli.Export;

/// <summary>A game's names in GDScript. A name that is taken gets a trailing underscore.</summary>
internal static class GodotNames
{
    /// <summary>
    /// Keywords, the members of every object, the addon's own names, built-in types, and those of Godot's thousand
    /// classes whose names a game is likely to use.
    /// </summary>
    private static readonly HashSet<string> Taken =
    [
        .. """
            and as assert await bool break breakpoint class class_name const continue elif else enum extends false float
            for func if in int is namespace not null or pass preload return self signal static super trait true var void
            while yield INF NAN PI TAU AABB RID OS IP JSON

            call call_deferred callv connect disconnect emit_signal free get get_class get_meta get_script has_meta
            has_method has_signal is_class is_connected new notification reference remove_meta script script_changed set
            set_meta set_script to_string tr unreference

            ConnectionStatus GameCalls GameEvents GamePlayer GameQueries GameTables LocalSeat MotionInput MotionState

            Array Basis Callable Color Dictionary NodePath Plane Projection Quaternion Rect2 Rect2i Signal String
            StringName Variant Vector2 Vector2i Vector3 Vector3i Vector4 Vector4i

            Animation AudioStream BitMap Button Compositor Container Control Crypto Cubemap Curve Decal Engine
            Environment Expression FogVolume Font Gradient GraphNode GridMap Image Input InputEvent InputMap ItemList
            Label Logger Material Mesh Mutex Node Noise Object Panel Performance Popup ProgressBar Range Resource
            SceneState Script Semaphore Separator Shader Shortcut Skin Sky Slider TextLine Texture Theme Thread TileData
            TileMap TileSet Time Timer Translation Tree TreeItem Tween Viewport Window WorldEnvironment
            """.Split(),
    ];

    public static string Member(string name) => Escape(Snake(name));

    public static string Constant(string name) => Escape(Snake(name).ToUpperInvariant());

    public static string Class(string name) => name is [.., '2' or '3', 'D'] ? name + "_" : Escape(name);

    private static string Escape(string name) => Taken.Contains(name) ? name + "_" : name;
}
