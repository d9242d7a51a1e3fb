// A stand-in for the members of Unity that the package and its guide use, since Unity's own assemblies come only with
// its editor. It follows Unity's manual. It checks our code's logic, and proves nothing about Unity.
using System;
using System.Collections.Generic;
using System.Linq;

namespace UnityEngine
{
    public enum PrimitiveType
    {
        Sphere,
        Cube,
    }

    public enum RuntimeInitializeLoadType
    {
        BeforeSceneLoad,
    }

    public struct Vector2
    {
        public float x,
            y;

        public Vector2(float x, float y) => (this.x, this.y) = (x, y);

        public static implicit operator Vector3(Vector2 flat) => new(flat.x, flat.y, 0);
    }

    public struct Vector3
    {
        public float x,
            y,
            z;

        public Vector3(float x, float y, float z) => (this.x, this.y, this.z) = (x, y, z);
    }

    public struct Quaternion
    {
        public float x,
            y,
            z,
            w;

        public Quaternion(float x, float y, float z, float w) => (this.x, this.y, this.z, this.w) = (x, y, z, w);
    }

    /// <summary>A destroyed object is equal to null.</summary>
    public class Object
    {
        internal bool IsDestroyed { get; set; }

        public static bool operator ==(Object a, Object b) => ReferenceEquals(Alive(a), Alive(b));

        public static bool operator !=(Object a, Object b) => !(a == b);

        public static void Destroy(GameObject target) => PlayerLoop.DestroyAfterFrame(target);

        public static void DontDestroyOnLoad(GameObject target) => target.OutlivesScenes = true;

        public static GameObject Instantiate(GameObject original, Transform parent)
        {
            var copy = new GameObject(original.name);
            copy.SetActive(original.activeSelf);
            copy.transform.SetParent(parent);
            return copy;
        }

        public override bool Equals(object other) => ReferenceEquals(this, other);

        public override int GetHashCode() => base.GetHashCode();

        private static Object Alive(Object target) => target is { IsDestroyed: false } ? target : null;
    }

    public sealed class GameObject : Object
    {
        public GameObject(string name)
        {
            this.name = name;
            PlayerLoop.Objects.Add(this);
        }

        public string name { get; }

        public Transform transform { get; } = new();

        public bool activeSelf { get; private set; } = true;

        internal bool OutlivesScenes { get; set; }

        internal List<MonoBehaviour> Scripts { get; } = new();

        public static GameObject CreatePrimitive(PrimitiveType type) => new(type.ToString());

        public void SetActive(bool value) => activeSelf = value;

        public T AddComponent<T>()
            where T : MonoBehaviour, new()
        {
            var script = new T();
            PlayerLoop.Add(this, script);
            return script;
        }
    }

    public sealed class Transform
    {
        public Vector3 position { get; set; }

        public Vector3 localPosition { get; set; }

        public Quaternion localRotation { get; set; }

        public Transform parent { get; private set; }

        public void SetParent(Transform other) => parent = other;
    }

    public class MonoBehaviour : Object
    {
        private bool _isEnabled;

        public GameObject gameObject { get; internal set; }

        public Transform transform => gameObject.transform;

        public bool enabled
        {
            get => _isEnabled;
            set
            {
                if (value == _isEnabled)
                    return;
                _isEnabled = value;
                PlayerLoop.Send(this, value ? "OnEnable" : "OnDisable");
            }
        }

        internal bool HasStarted { get; set; }

        public T GetComponent<T>() => gameObject.Scripts.OfType<T>().FirstOrDefault();
    }

    public sealed class Camera
    {
        public static Camera main { get; } = new();

        public Transform transform { get; } = new();
    }

    public static class Application
    {
        public static bool runInBackground { get; set; }

        public static bool isEditor => false;

        public static string persistentDataPath { get; internal set; } = ".";

        public static string temporaryCachePath => persistentDataPath;
    }

    public static class Debug
    {
        public static void Log(object message) => Console.WriteLine(message);

        public static void LogWarning(object message) => Console.WriteLine($"Warning: {message}");

        public static void LogWarning(object message, Object context) => LogWarning(message);

        public static void LogException(Exception exception, Object context) => LogError(exception, context);

        public static void LogError(object message, Object context) =>
            throw new InvalidOperationException($"{message}");
    }

    public static class Input
    {
        internal static Vector2 Stick { get; set; }

        public static float GetAxisRaw(string axisName) => axisName == "Horizontal" ? Stick.x : Stick.y;
    }

    public sealed class TooltipAttribute : Attribute
    {
        public TooltipAttribute(string tooltip) { }
    }

    public sealed class DefaultExecutionOrder : Attribute
    {
        public DefaultExecutionOrder(int order) => this.order = order;

        public int order { get; }
    }

    public sealed class DisallowMultipleComponent : Attribute { }

    public sealed class RequireComponent : Attribute
    {
        public RequireComponent(Type requiredComponent) { }
    }

    public sealed class RuntimeInitializeOnLoadMethodAttribute : Attribute
    {
        public RuntimeInitializeOnLoadMethodAttribute(RuntimeInitializeLoadType loadType) { }
    }
}

namespace UnityEngine.Events
{
    public delegate void UnityAction();

    public delegate void UnityAction<T>(T value);

    public class UnityEvent
    {
        private UnityAction _listeners;

        public void AddListener(UnityAction call) => _listeners += call;

        public void Invoke() => _listeners?.Invoke();
    }

    public class UnityEvent<T>
    {
        private UnityAction<T> _listeners;

        public void AddListener(UnityAction<T> call) => _listeners += call;

        public void RemoveListener(UnityAction<T> call) => _listeners -= call;

        public void Invoke(T value) => _listeners?.Invoke(value);
    }
}

namespace UnityEditor.Build
{
    public interface IUnityLinkerProcessor
    {
        int callbackOrder { get; }

        string GenerateAdditionalLinkXmlFile(
            Reporting.BuildReport report,
            UnityLinker.UnityLinkerBuildPipelineData data
        );
    }
}

namespace UnityEditor.Build.Reporting
{
    public sealed class BuildReport { }
}

namespace UnityEditor.UnityLinker
{
    public sealed class UnityLinkerBuildPipelineData { }
}
